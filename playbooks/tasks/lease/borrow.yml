---
# For a playbook that records no progress, which `__lease_borrower` names. Recovery does not depend on it: without an API server there is no Lease.

# Once the Lease is returned, it no longer names the interrupted run, so no later run can wait for it.
- name: Wait for the processes of an interrupted run to exit
  quorum.kubeadm._run_processes:
    run: "{{ plan.lease.takes_over }}"
  when: not ansible_check_mode
  delegate_to: "{{ item }}"
  loop: "{{ plan.lease.waits_for }}"
  run_once: true

- name: Acquire the Lease
  quorum.kubeadm._procedure_lease:
    state: borrowed
    run: "{{ plan.lease.run }}"
    # The plan has passed, so this holder is dead.
    takes_over: "{{ living.cluster.lease.run | default('') }}"
    procedure: "{{ __lease_borrower }}"
    until_exit: "{{ __lease_until_exit | default(false) }}"
  when: living.cluster.reachable | default(false) and not ansible_check_mode
  # In a restore, the primary may be a new machine.
  delegate_to: "{{ ansible_play_hosts | quorum.kubeadm._serving(hostvars, elsewhere=elsewhere.results) | first | default(plan.primary) }}"
  run_once: true
