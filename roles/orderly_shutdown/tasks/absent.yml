---
- name: Absent | Check whether the shutdown service is installed
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __orderly_shutdown_unit }}"
  register: __orderly_shutdown_there

- name: Absent | Stop the shutdown service
  ansible.builtin.systemd_service:
    name: "{{ __orderly_shutdown_unit }}"
    state: stopped
    enabled: false
  when: __orderly_shutdown_there.stat.exists

- name: Absent | Remove the shutdown service's files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  # The unit last: it tells the next run that there is something to remove.
  loop: "{{ [__orderly_shutdown_program | dirname, '/var/lib/quorum-kubeadm/served-until'] + __orderly_shutdown_files | map(attribute='path') }}"
