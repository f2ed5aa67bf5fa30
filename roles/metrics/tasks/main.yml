---
- name: Install the exporter
  ansible.builtin.include_tasks: present.yml
  when: metrics_networks | length > 0

- name: Remove the exporter
  ansible.builtin.include_tasks: absent.yml
  when: metrics_networks | length == 0
