---
- name: Install or remove the timer
  ansible.builtin.include_tasks: "{{ (snapshot_uploads_destination | length > 0) | ternary('present', 'absent') }}.yml"
