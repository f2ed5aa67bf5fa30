---
- name: Enable scheduled snapshots
  ansible.builtin.include_tasks: scheduled.yml
  when: etcd_snapshots_schedule | length > 0

- name: Disable scheduled snapshots
  ansible.builtin.include_tasks: unscheduled.yml
  when: etcd_snapshots_schedule | length == 0
