---
galaxy_info:
  role_name: keepalived
  namespace: quorum
  author: Quorum contributors
  description: Provide a virtual IP address with keepalived
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, keepalived, vrrp]
dependencies: []
