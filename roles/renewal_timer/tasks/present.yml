---
- name: Present | Validate the role's variables
  ansible.builtin.assert:
    that: __renewal_timer_lifetime | float >= 300
    fail_msg: certificateValidityPeriod of renewal_timer_cluster_configuration must be five minutes or more, written like 8760h.
    quiet: true

- name: Present | Install the program and its systemd units
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_certificates.renewal.renewer', __renewal_timer_program) + __renewal_timer_files }}"
    run_units: ["{{ __renewal_timer_unit }}"]
