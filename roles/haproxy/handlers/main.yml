---
# For your own tasks to notify. The role does not need them: it reloads HAProxy by itself.
- name: Reload HAProxy
  ansible.builtin.systemd_service:
    name: haproxy.service
    state: reloaded
    daemon_reload: true
  listen: HAProxy is configured
  when: not ansible_check_mode

- name: Restart the watcher of HAProxy
  ansible.builtin.systemd_service:
    name: "{{ __haproxy_state_unit }}"
    state: restarted
    daemon_reload: true
  listen: HAProxy is configured
  when: not ansible_check_mode
