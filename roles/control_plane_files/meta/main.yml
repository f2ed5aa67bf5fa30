---
galaxy_info:
  role_name: control_plane_files
  namespace: quorum
  author: Quorum contributors
  description: Write files that control plane components read, such as an audit policy
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  platforms:
    - name: Debian
      versions: [bookworm, trixie]
    - name: Ubuntu
      versions: [jammy, noble, resolute]
    - name: EL
      versions: ["9", "10"]
  galaxy_tags: [kubernetes, kubeadm]
dependencies: []
