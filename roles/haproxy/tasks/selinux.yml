---
- name: SELinux | Read the boolean haproxy_connect_any
  # ansible-core has no module for SELinux booleans.
  ansible.builtin.command:
    argv: [getsebool, haproxy_connect_any]
    removes: /sys/fs/selinux/booleans/haproxy_connect_any
  register: __haproxy_any_port
  changed_when: false
  check_mode: false

- name: SELinux | Allow HAProxy to use any port
  # As above.
  ansible.builtin.command:
    argv: [setsebool, -P, haproxy_connect_any, "on"]
  changed_when: true
  when: __haproxy_any_port.stdout | default('') is search('off$')
