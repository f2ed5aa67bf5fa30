---
__etcd_snapshots_programs: /usr/local/libexec/quorum-kubeadm
__etcd_snapshots_timer: quorum-etcd-snapshots.timer
__etcd_snapshots_files:
  # The module etcd_snapshot uses the same files; they need nothing but Python.
  - path: "{{ __etcd_snapshots_programs }}/ansible_collections/quorum/kubeadm/plugins/module_utils/_etcd/grpc_call.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/_etcd/grpc_call.py', rstrip=false) }}"
  - path: "{{ __etcd_snapshots_programs }}/etcd_snapshot.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/_etcd/etcd_snapshot.py', rstrip=false) }}"
  - path: "{{ __etcd_snapshots_programs }}/etcd_lock.py"
    content: "{{ lookup('ansible.builtin.file', role_path ~ '/../../plugins/module_utils/_etcd/etcd_lock.py', rstrip=false) }}"
  - path: "{{ __etcd_snapshots_programs }}/etcd_snapshots.py"
    content: "{{ lookup('ansible.builtin.file', 'etcd_snapshots.py', rstrip=false) }}"
  - path: /etc/systemd/system/quorum-etcd-snapshots.service
    content: "{{ lookup('quorum.kubeadm.role_template', 'etcd-snapshots.service.j2') }}"
  - path: "/etc/systemd/system/{{ __etcd_snapshots_timer }}"
    content: "{{ lookup('quorum.kubeadm.role_template', 'etcd-snapshots.timer.j2') }}"
