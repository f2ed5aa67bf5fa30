---
__etcd_snapshots_programs: /usr/local/libexec/quorum-kubeadm
__etcd_snapshots_timer: quorum-etcd-snapshots.timer
__etcd_snapshots_files:
  - path: "{{ __etcd_snapshots_programs }}/etcd_snapshots.py"
    content: "{{ lookup('ansible.builtin.file', 'etcd_snapshots.py', rstrip=false) }}"
  - path: /etc/systemd/system/quorum-etcd-snapshots.service
    content: "{{ lookup('quorum.kubeadm._role_template', 'etcd-snapshots.service.j2') }}"
  - path: "/etc/systemd/system/{{ __etcd_snapshots_timer }}"
    content: "{{ lookup('quorum.kubeadm._role_template', 'etcd-snapshots.timer.j2') }}"
    # Not a task of its own, which would cost every unchanged host a round trip.
    validate: [sh, -c, 'systemd-analyze calendar "$1"', "%s", "{{ etcd_snapshots_schedule }}"]
