---
# For your own tasks to notify. The role does not need it: it restarts containerd by itself.
- name: Restart containerd
  ansible.builtin.systemd_service:
    name: containerd.service
    state: restarted
    daemon_reload: true
  when: not ansible_check_mode
