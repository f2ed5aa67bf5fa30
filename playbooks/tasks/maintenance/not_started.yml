---
# Ends a run that has the Lease, and has failed before its first visit. `__first_failures` say why.
# A run that has changed nothing keeps no other procedure out.
- name: Release the Lease
  quorum.kubeadm._procedure_lease:
    state: "{{ plan.lease.left | ternary('marked', 'free') }}"
    run: "{{ plan.lease.run }}"
    takes_over: "{{ plan.lease.takes_over }}"
    procedure: "{{ procedure }}"
    failed: "{{ __first_failures | join('; ') }}"
  delegate_to: "{{ plan.primary }}"

- name: Check that the procedure can start
  ansible.builtin.fail:
    msg: |-
      {{ __first_failures | join('; ') }}
      Correct this, and run `ansible-playbook quorum.kubeadm.{{ __part_of | default(procedure) }}` again with the same options.
