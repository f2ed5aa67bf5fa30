---
galaxy_info:
  role_name: reboot
  namespace: quorum
  author: Quorum contributors
  description: Install updates and reboot a host if required
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [reboot, updates]
dependencies: []
