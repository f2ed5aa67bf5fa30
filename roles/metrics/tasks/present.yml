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
    run_units: ["{{ __metrics_unit }}"]
