---
- name: Install or remove the exporter
  ansible.builtin.include_tasks: "{{ (metrics_networks | length > 0) | ternary('present', 'absent') }}.yml"
