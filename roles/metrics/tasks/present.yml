---
- name: Present | Validate the role's variables
  ansible.builtin.assert:
    that:
      - metrics_address.split() == [metrics_address]
      - metrics_networks | reject('match', '[0-9a-fA-F.:]+(/[0-9.]+)?$') | length == 0
    fail_msg: metrics_address must be an IP address of the host, and metrics_networks a list of IP addresses and CIDRs.
    quiet: true

- name: Present | Install the exporter
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_metrics.exporter', __metrics_program) + __metrics_files }}"
    restart_units: ["{{ __metrics_unit }}"]
  register: __metrics_written

- name: Present | Start the exporter
  ansible.builtin.systemd_service:
    name: "{{ __metrics_unit }}"
    state: started
    enabled: true
    daemon_reload: true
  when:
    - (__metrics_written.missing_units + __metrics_written.idle_units) | length > 0
    # In check mode a new host has no such unit yet.
    - not (ansible_check_mode and __metrics_written is changed)
