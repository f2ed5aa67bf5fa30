---
galaxy_info:
  role_name: firewall
  namespace: quorum
  author: Quorum contributors
  description: Open ports for specific hosts in firewalld, ufw or nftables
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, firewall, firewalld, nftables]
dependencies: []
