---
# On a node that is still in service: a repository that fails does so before the node is drained.
- name: Download the updates
  ansible.builtin.import_tasks: updates.yml
  vars:
    __reboot_downloads: true
