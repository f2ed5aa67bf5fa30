---
- name: Validate the role's variables
  ansible.builtin.assert:
    that:
      - haproxy_backends | length > 0
      - haproxy_monitor_port > 0
      - haproxy_statistics_address | length == 0 or haproxy_statistics_password | length > 0
      - haproxy_state_file | length == 0 or haproxy_state_file is match('/run/[^/]+/[^/]+$')
    fail_msg: >-
      haproxy_backends must name an API server; haproxy_monitor_port must be a port; haproxy_statistics_address requires haproxy_statistics_password;
      haproxy_state_file must be a file in a directory of its own below /run.
    quiet: true

# Before HAProxy, which asks it.
- name: Set up the API server health reporter
  ansible.builtin.include_tasks: health.yml
  when: __haproxy_health_address | length > 0

# Before HAProxy is reloaded with an address or a port that is new to it.
- name: Configure SELinux for HAProxy
  ansible.builtin.include_tasks: selinux.yml
  when: __haproxy_packages != 'deb'

# Before HAProxy itself, which packages start at once: it never runs without its configuration. And when all is well, this is all there is to do.
- name: Configure HAProxy
  quorum.kubeadm.config_files:
    # HAProxy's own configuration is tried when all that it names is there. A key that it no longer names is emptied after that.
    files: >-
      {{ (__haproxy_state_files if haproxy_state_file | length > 0 else []) + (__haproxy_key_files | rejectattr('secret_content', 'eq', '') | list)
      + __haproxy_files + (__haproxy_key_files | selectattr('secret_content', 'eq', '') | list) }}
    reload_units: [haproxy.service]
    restart_units: ["{{ __haproxy_state_unit }}"]
  register: __haproxy_configured

- name: Install HAProxy
  ansible.builtin.include_tasks: install.yml
  when: "'haproxy.service' in __haproxy_configured.missing_units"

- name: Start HAProxy
  ansible.builtin.systemd_service:
    name: "{{ item }}"
    state: started
    enabled: "{{ (item == 'haproxy.service') | ternary(true, omit) }}"
    daemon_reload: true
  # HAProxy brings the watcher along when it starts, but not one that was stopped since, nor where HAProxy itself ran already, installed by somebody else.
  loop: "{{ __haproxy_configured.idle_units + __haproxy_configured.missing_units }}"
  # In check mode a new host has no such service yet.
  when: not (ansible_check_mode and __haproxy_configured is changed)
