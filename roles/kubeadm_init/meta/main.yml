---
galaxy_info:
  role_name: kubeadm_init
  namespace: quorum
  author: Quorum contributors
  description: Initialise the first control plane of a Kubernetes cluster with kubeadm init.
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
