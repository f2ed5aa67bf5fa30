---
- name: Present | Install the shutdown service
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', '_node_loss.shutdown.program', __orderly_shutdown_program) + __orderly_shutdown_files }}"
    directories: [/var/lib/quorum-kubeadm]
    run_units: ["{{ __orderly_shutdown_unit }}"]
