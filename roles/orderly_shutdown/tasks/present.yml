---
- name: Present | Install the shutdown service
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_node_loss.shutdown.program', __orderly_shutdown_program) + __orderly_shutdown_files }}"
    directories: [/var/lib/quorum-kubeadm]
    restart_units: ["{{ __orderly_shutdown_unit }}"]
  register: __orderly_shutdown_written

- name: Present | Start the shutdown service
  ansible.builtin.systemd_service:
    name: "{{ __orderly_shutdown_unit }}"
    state: started
    enabled: true
    daemon_reload: true
  when:
    - (__orderly_shutdown_written.missing_units + __orderly_shutdown_written.idle_units) | length > 0
    # In check mode a new host has no such unit yet.
    - not (ansible_check_mode and __orderly_shutdown_written is changed)
