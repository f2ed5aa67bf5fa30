---
- name: Configure the health reporter
  quorum.kubeadm.config_files:
    files: "{{ __health_reporter_files }}"
    restart_units: ["{{ __health_reporter_unit }}"]
  # While one restarts, the others keep their API servers in use.
  throttle: 1
  register: __health_reporter_configured

- name: Start the health reporter
  ansible.builtin.systemd_service:
    name: "{{ __health_reporter_unit }}"
    state: started
    enabled: true
    daemon_reload: true
  when:
    - (__health_reporter_configured.idle_units + __health_reporter_configured.missing_units) | length > 0
    # In check mode a new host has no such service yet.
    - not (ansible_check_mode and __health_reporter_configured is changed)
