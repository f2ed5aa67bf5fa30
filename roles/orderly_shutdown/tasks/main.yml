---
- name: Install the shutdown service
  ansible.builtin.include_tasks: present.yml
  when: orderly_shutdown_enabled

- name: Remove the shutdown service
  ansible.builtin.include_tasks: absent.yml
  when: not orderly_shutdown_enabled
