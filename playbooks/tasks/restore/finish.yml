---
# A run that was killed right after it took the Lease has left them, and the next one has nothing to restore.
- name: Delete the temporary copies of the snapshot and the keys
  ansible.builtin.file:
    path: /var/lib/quorum.kubeadm/restoring
    state: absent
  when: plan.restore is none

- name: Record the retired CAs on the control planes that have joined
  quorum.kubeadm._restore_node:
    restored_trust:
      step: record
      trust: "{{ hostvars[plan.primary].__restore_read.trust }}"
  when: hostvars[plan.primary].__restore_read.trust.retired | default('') | length > 0

- name: Check that every API server serves the snapshot's data
  quorum.kubeadm._kubeadm_restore:
    phase: verified
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    run: "{{ plan.lease.run }}"
  any_errors_fatal: true
  register: __restore_verified

- name: Reinstate admission rules and finalizers, and release the Lease
  quorum.kubeadm._admission_rules:
    recovery_exemptions:
      state: absent
      run: "{{ plan.lease.run }}"
      takes_over: "{{ plan.lease.takes_over }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
  # A check has nobody who could hold one.
  when: not ansible_check_mode
  register: __recovery_ended

- name: Delete the record of the restore on the etcd hosts
  ansible.builtin.file:
    path: /var/lib/quorum.kubeadm/unfinished-restore.json
    state: absent
  loop: "{{ plan.etcd_hosts | list }}"
  delegate_to: "{{ item }}"
  run_once: true
  when: hostvars[item].found.node is defined

- name: Delete the record of the restore
  ansible.builtin.file:
    path: /var/lib/quorum.kubeadm/unfinished-restore.json
    state: absent

- name: Report the API servers that serve the snapshot's data
  ansible.builtin.debug:
    msg: "Done: the snapshot's data is served by {{ __restore_serving | join(', ') }}."
  vars:
    __restore_serving: >-
      {{ ansible_play_hosts | map('extract', hostvars) | selectattr('__restore_verified.revision') | map(attribute='inventory_hostname') | list }}
  run_once: true
  when: __restore_serving | length > 0

- name: List the reinstated admission rules and finalizers
  ansible.builtin.debug:
    msg: "{{ __recovery_ended.report | join('\n') }}"
  run_once: true
  when: __recovery_ended.report | default([]) | length > 0
