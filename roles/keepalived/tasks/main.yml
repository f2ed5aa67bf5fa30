---
- name: Validate the role's variables
  ansible.builtin.assert:
    that:
      - keepalived_vip is match('[0-9a-fA-F.:]+(/[0-9]+)?$')
      - keepalived_second_vip is match('([0-9a-fA-F.:]+(/[0-9]+)?)?$')
      - keepalived_router_id | int in range(1, 256)
      - keepalived_priority | int in range(1, 255)
      - keepalived_advert_interval | int in range(10, 40960, 10)
      - keepalived_state_file | length == 0 or keepalived_state_file is match('/run/[^/]+/[^/]+$')
    fail_msg: >-
      keepalived_vip must be an address (192.0.2.10), as must keepalived_second_vip, keepalived_router_id between 1 and 255, keepalived_priority
      between 1 and 254, keepalived_advert_interval between 10 and 40950 milliseconds in steps of ten, and keepalived_state_file a file in a
      directory of its own below /run.
    quiet: true

# Before keepalived itself, which packages start at once. And when all is well, this is all there is to do.
- name: Configure keepalived
  quorum.kubeadm.config_files:
    files: "{{ __keepalived_files }}"
    directories: "{{ [keepalived_state_file | dirname] if keepalived_state_file | length > 0 else [] }}"
    reload_units: [keepalived.service]
  register: __keepalived_configured

- name: Install keepalived
  ansible.builtin.include_tasks: install.yml
  when: __keepalived_configured.missing_units | length > 0

- name: Start keepalived
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: true
    daemon_reload: true
  loop: "{{ __keepalived_configured.missing_units + __keepalived_configured.idle_units }}"
  # In check mode a new host has no such service yet.
  when: not (ansible_check_mode and __keepalived_configured is changed)
