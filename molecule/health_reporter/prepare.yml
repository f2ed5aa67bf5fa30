---
- name: Prepare an API server that does not run yet
  ansible.builtin.import_playbook: ../haproxy/prepare.yml
