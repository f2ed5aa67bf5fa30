---
# Adds `__recorded` to the state of the run, where the filters that choose the hosts of a play find it.
- name: Record the state of the run
  ansible.builtin.set_fact:
    __apply: "{{ hostvars.localhost.__apply | default({}) | combine(__recorded) }}"
  delegate_to: localhost
  vars:
    # Connection variables may use it, and the implicit localhost has none.
    inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
  delegate_facts: true
  run_once: true
