---
galaxy_info:
  role_name: kubelet_certificates
  namespace: quorum
  author: Quorum contributors
  description: Approve requests for kubelet serving certificates
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubelet, certificates, security]
dependencies: []
