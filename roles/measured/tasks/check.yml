---
# A client whose host does not answer stops nothing.
- name: Check that no client has seen harm
  quorum.kubeadm._drill_probe:
    state: checked
    name: client
    # Its own host may have been rebooted.
    redundant: "{{ measured_redundant and item != inventory_hostname }}"
    directory: "{{ __measured_directory }}"
  delegate_to: "{{ item }}"
  become: true
  ignore_unreachable: true
  loop: "{{ measured_clients | reject('in', measured_away) }}"
  register: __measured_checked
  failed_when: __measured_checked.harm | default([]) | length > 0
  when: not ansible_check_mode
