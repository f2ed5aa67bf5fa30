---
- name: Absent | Check whether the exporter is installed
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __metrics_unit }}"
  register: __metrics_there

- name: Absent | Stop the exporter
  ansible.builtin.systemd_service:
    name: "{{ __metrics_unit }}"
    state: stopped
    enabled: false
  when: __metrics_there.stat.exists

- name: Absent | Remove the exporter's files
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  # The unit last: it tells the next run that there is something to remove.
  loop: "{{ [__metrics_program | dirname] + __metrics_files | map(attribute='path') }}"
