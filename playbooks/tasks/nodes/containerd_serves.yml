---
# containerd also starts when its CRI plugin refuses the configuration.
- name: Wait for containerd's CRI plugin
  ansible.builtin.command:
    argv: [ctr, --address, /run/containerd/containerd.sock, --timeout, 5s, --connect-timeout, 5s, plugins, list, "type==io.containerd.grpc.v1,id==cri"]
  environment:
    # sudo's path on EL lacks the directory of a bundle's programs.
    PATH: /usr/local/bin:/usr/bin:/bin
  register: cri_plugin
  until: cri_plugin.stdout | default('') is search('\sok\s*$')
  retries: 10
  delay: 2
  changed_when: false
  # The next task fails instead, with a message that says what to do.
  failed_when: false
  when: not ansible_check_mode

- name: Check that containerd's CRI plugin runs
  ansible.builtin.assert:
    that: ansible_check_mode or cri_plugin.stdout | default('') is search('\sok\s*$')
    fail_msg: >-
      The CRI plugin of containerd does not run on {{ inventory_hostname }}, so containerd is restarted on no further node. `journalctl -u containerd` there
      says why. Correct containerd's settings in the inventory, or the node, and run the same command again.
      The output of ctr: {{ cri_plugin.stderr | default('') or cri_plugin.stdout | default('') or cri_plugin.msg | default('') }}
    quiet: true
