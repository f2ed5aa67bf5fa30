---
- name: Present | Validate the role's variables
  ansible.builtin.assert:
    that: __renewal_timer_lifetime | float >= 300
    fail_msg: certificateValidityPeriod of renewal_timer_cluster_configuration must be five minutes or more, written like 8760h.
    quiet: true

- name: Present | Install the program and its systemd units
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_certificates.renewal.renewer', __renewal_timer_program) + __renewal_timer_files }}"
    restart_units: ["{{ __renewal_timer_unit }}"]
  register: __renewal_timer_written

- name: Present | Start the timer
  ansible.builtin.systemd_service:
    name: "{{ __renewal_timer_unit }}"
    state: started
    enabled: true
    daemon_reload: true
  when:
    - (__renewal_timer_written.missing_units + __renewal_timer_written.idle_units) | length > 0
    # In check mode a new host has no such unit yet.
    - not (ansible_check_mode and __renewal_timer_written is changed)
