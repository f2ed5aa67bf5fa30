---
galaxy_info:
  role_name: renewal_timer
  namespace: quorum
  author: Quorum contributors
  description: Renew a host's certificates on a schedule
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, certificates]
dependencies: []
