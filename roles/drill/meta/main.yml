---
galaxy_info:
  role_name: drill
  namespace: quorum
  author: Quorum contributors
  description: Inject faults into a cluster's endpoint and measure the downtime
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, failover]
dependencies: []
