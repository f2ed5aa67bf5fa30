---
galaxy_info:
  role_name: port_forwarder
  namespace: quorum
  author: Quorum contributors
  description: Forward the ports of applications with a second HAProxy
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, haproxy]
dependencies: []
