---
- name: Set up the endpoint beside the old one
  ansible.builtin.include_tasks: ../endpoint/{{ plan.inputs.endpoint_type }}.yml
  vars:
    further_binds: "{{ own.further_binds }}"
    old_virtual_ips: "{{ own.record.virtual }}"
