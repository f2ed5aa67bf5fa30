---
galaxy_info:
  role_name: orderly_shutdown
  namespace: quorum
  author: Quorum contributors
  description: Lead traffic away from a host when it shuts down
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, maintenance]
dependencies: []
