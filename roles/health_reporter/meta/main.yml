---
galaxy_info:
  role_name: health_reporter
  namespace: quorum
  author: Quorum contributors
  description: Report the health of a control plane to load balancers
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
