---
galaxy_info:
  role_name: etcd_snapshots
  namespace: quorum
  author: Quorum contributors
  description: Schedule etcd snapshots on a control plane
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
