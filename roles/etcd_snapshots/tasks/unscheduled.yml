---
- name: Unschedule | Check whether the timer exists
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __etcd_snapshots_timer }}"
  register: __etcd_snapshots_there

- name: Unschedule | Stop the timer
  ansible.builtin.systemd_service:
    name: "{{ __etcd_snapshots_timer }}"
    state: stopped
    enabled: false
  when: __etcd_snapshots_there.stat.exists

- name: Unschedule | Remove the timer
  ansible.builtin.file:
    path: "/etc/systemd/system/{{ __etcd_snapshots_timer }}"
    state: absent
  when: __etcd_snapshots_there.stat.exists
