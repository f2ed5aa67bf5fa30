---
galaxy_info:
  role_name: manifests
  author: Quorum contributors
  description: Apply Kubernetes manifests and wait for their workloads
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, manifests]
dependencies: []
