---
# First, so that whatever the hook does is undone, wherever the run ends.
- name: Record that the hook after the return is pending
  quorum.kubeadm._visit:
    pending_hook:
      node: "{{ visit.name }}"
  delegate_to: "{{ visit.serving }}"
  when: planned.rules.hooks.after_return is defined
  register: __visit_hook_pending

- name: Run the hook before the drain
  ansible.builtin.include_tasks: visit_hook.yml
  vars:
    hook_name: before_drain
  when: planned.rules.hooks.before_drain is defined
