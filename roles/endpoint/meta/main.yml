---
galaxy_info:
  role_name: endpoint
  namespace: quorum
  author: Quorum contributors
  description: Set the name of the control plane endpoint in /etc/hosts
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm]
dependencies: []
