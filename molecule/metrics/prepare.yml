---
- name: Prepare a cluster
  ansible.builtin.import_playbook: ../control_plane_join/prepare.yml
