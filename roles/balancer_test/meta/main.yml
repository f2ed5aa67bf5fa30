---
galaxy_info:
  role_name: balancer_test
  namespace: quorum
  author: Quorum contributors
  description: Test a layer-4 load balancer before the cluster uses it
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm, loadbalancer]
dependencies: []
