---
- name: Schedule | Install the snapshot script and its systemd units
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', role_path ~ '/files/etcd_snapshots.py', __etcd_snapshots_programs) + __etcd_snapshots_files }}"
    run_units: ["{{ __etcd_snapshots_timer }}"]
