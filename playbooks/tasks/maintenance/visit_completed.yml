---
# Before the hook, whose failure is no reason to reboot the node again.
- name: Record in the Lease that the host is done
  quorum.kubeadm._procedure_lease:
    run: "{{ plan.lease.run }}"
    procedure: "{{ procedure }}"
    step: "{{ planned.rules.completing_step }}{{ inventory_hostname }}"
  delegate_to: "{{ visit.serving }}"
  when: planned.rules.completing_step | length > 0

- name: Run the hook after the return
  ansible.builtin.include_tasks: visit_after_return.yml
  when: visit.returns and planned.rules.hooks.after_return is defined
