---
# Ansible parses this rescue and never enters it. With `when: false` it would evaluate delegate_to and loop, and the tag `always` overrides `never`.
- name: Parse the hook
  block:
    - name: Do nothing
      ansible.builtin.meta: noop
  rescue:
    - name: Import the tasks of the hook
      ansible.builtin.import_tasks: "{{ __hook_file }}"
