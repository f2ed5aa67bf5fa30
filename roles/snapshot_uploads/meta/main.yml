---
galaxy_info:
  role_name: snapshot_uploads
  namespace: quorum
  author: Quorum contributors
  description: Upload encrypted archives of the cluster on a schedule
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, etcd, backup]
dependencies: []
