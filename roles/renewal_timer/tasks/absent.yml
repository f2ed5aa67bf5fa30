---
- name: Absent | Check whether the timer exists
  ansible.builtin.stat:
    path: "/etc/systemd/system/{{ __renewal_timer_unit }}"
  register: __renewal_timer_there

- name: Absent | Stop the timer and a running renewal
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: stopped
    enabled: "{{ (item == __renewal_timer_unit) | ternary(false, omit) }}"
  loop: ["{{ __renewal_timer_unit }}", "{{ __renewal_timer_service }}"]
  when: __renewal_timer_there.stat.exists

- name: Absent | Remove the program and its systemd units
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop:
    - "/etc/systemd/system/{{ __renewal_timer_unit }}"
    - "/etc/systemd/system/{{ __renewal_timer_service }}"
    - "{{ __renewal_timer_program | dirname }}"
    # Last: it tells the next run that there is something to remove.
    - "{{ __renewal_timer_directory }}"
