---
- name: Health | Configure the health reporter
  quorum.kubeadm.config_files:
    files: "{{ __haproxy_health_files }}"
    restart_units: ["{{ __haproxy_health_unit }}"]
  # While one restarts, the others keep their API servers in use.
  throttle: 1
  register: __haproxy_health_configured

- name: Health | Start the health reporter
  ansible.builtin.systemd_service:
    name: "{{ __haproxy_health_unit }}"
    state: started
    enabled: true
    daemon_reload: true
  when:
    - (__haproxy_health_configured.idle_units + __haproxy_health_configured.missing_units) | length > 0
    # In check mode a new host has no such service yet.
    - not (ansible_check_mode and __haproxy_health_configured is changed)
