---
# any_errors_fatal ends a run for the hosts of its own play alone where one of them stops answering (ansible-core 2.19). The plan counts on all of them.
- name: Check that no host has failed or become unreachable
  ansible.builtin.assert:
    that: ansible_play_hosts == ansible_play_hosts_all
    fail_msg: >-
      The run cannot continue without {{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | join(', ') }}. Correct the error above, and run the same
      command again.
    quiet: true
  run_once: true
