---
- name: Configure the health reporter
  quorum.kubeadm.config_files:
    files: "{{ __health_reporter_files }}"
    run_units: ["{{ __health_reporter_unit }}"]
  # While one restarts, the others keep their API servers in use.
  throttle: 1
