---
- name: Absent | Check whether the timer exists
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __snapshot_uploads_timer }}"
  register: __snapshot_uploads_there

- name: Absent | Stop the timer and a running upload
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: "{{ (item == __snapshot_uploads_timer) | ternary(false, omit) }}"
  loop: ["{{ __snapshot_uploads_timer }}", "{{ __snapshot_uploads_service }}"]
  when: __snapshot_uploads_there.stat.exists

- name: Absent | Remove the uploader and its credentials
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "/etc/systemd/system/{{ __snapshot_uploads_timer }}"
    - "/etc/systemd/system/{{ __snapshot_uploads_service }}"
    - "{{ __snapshot_uploads_program | dirname }}"
    # Last: it tells the next run that there is something to remove.
    - "{{ __snapshot_uploads_directory }}"
