---
- name: Schedule | Install the snapshot script and its systemd units
  quorum.kubeadm.config_files:
    files: "{{ query('quorum.kubeadm._host_program', role_path ~ '/files/etcd_snapshots.py', __etcd_snapshots_programs) + __etcd_snapshots_files }}"
    restart_units: ["{{ __etcd_snapshots_timer }}"]
  register: __etcd_snapshots_written

- name: Schedule | Start the timer
  ansible.builtin.systemd_service:
    name: "{{ __etcd_snapshots_timer }}"
    state: started
    enabled: true
    daemon_reload: true
  # In check mode a new host has no such unit yet.
  when: >-
    (__etcd_snapshots_written.missing_units + __etcd_snapshots_written.idle_units) | length > 0
    and not (ansible_check_mode and __etcd_snapshots_written is changed)
