---
galaxy_info:
  role_name: control_plane_join
  namespace: quorum
  author: Quorum contributors
  description: Join an additional control plane to a Kubernetes cluster with kubeadm join.
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, ha, cluster]
dependencies: []
