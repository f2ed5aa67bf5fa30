---
- name: Build the cluster, or update it to match the inventory
  ansible.builtin.import_playbook: playbooks/site.yml
