---
galaxy_info:
  role_name: calico
  author: Quorum contributors
  description: Install Calico as the pod network
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, calico, cni]
dependencies: []
