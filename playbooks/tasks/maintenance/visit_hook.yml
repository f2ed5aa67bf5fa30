---
# Runs the user's task file for `hook_name`. docs/operations/gates.md lists its variables.
# Ansible looks for included files beside the user's playbook too, so ours avoid names that a hook is likely to have.
- name: Record the start of the hook
  ansible.builtin.set_fact:
    visit_hook: "{{ hook_name }}"

- name: Run the hook
  # Nothing watches the results of these tasks, so a lost connection would count as success. This way the host leaves the run with visit_hook set.
  ignore_unreachable: false
  vars:
    __hook_file: "{{ planned.rules.hooks[hook_name] }}"
    hook_node: "{{ plan.visits[inventory_hostname].name }}"
    hook_procedure: "{{ procedure }}"
    hook_drains: "{{ plan.drains and not visit_keeps_pods | default(false) }}"
    hook_removes: "{{ inventory_hostname in plan.leaving }}"
    hook_control_plane: "{{ plan.visits[inventory_hostname].serving }}"
    hook_kubeconfig: /etc/kubernetes/admin.conf
  block:
    - name: Run the tasks of the hook
      ansible.builtin.include_tasks: "{{ __hook_file }}"

- name: Record the end of the hook
  ansible.builtin.set_fact:
    visit_hook: ""
