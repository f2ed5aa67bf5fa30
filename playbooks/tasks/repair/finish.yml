---
- name: Verify the cluster
  ansible.builtin.include_tasks: ../verify/checks.yml
  vars:
    __verify_provisional: "{{ __round.provisional }}"
  when: __round.next == 'verify'

- name: End the repair unless the cluster is still starting
  when: __round.next == 'end' or verdict.checks | selectattr('passed', 'equalto', false) | length == 0
  block:
    - name: Release the lock
      ansible.builtin.import_tasks: unlock.yml

    - name: End the play
      ansible.builtin.meta: end_play
