---
- name: Run the hook after the return
  ansible.builtin.include_tasks: visit_hook.yml
  vars:
    hook_name: after_return

# If this connection is lost, the next run repeats the hook.
- name: Record that the hook has run
  quorum.kubeadm._visit:
    pending_hook:
      node: "{{ plan.visits[inventory_hostname].name }}"
      state: absent
  delegate_to: "{{ plan.visits[inventory_hostname].serving }}"
