---
# For your own tasks to notify. The role does not need it: it reloads keepalived by itself.
- name: Reload keepalived
  ansible.builtin.systemd_service:
    name: keepalived.service
    state: reloaded
    daemon_reload: true
  when: not ansible_check_mode
