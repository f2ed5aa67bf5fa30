---
- name: Take the lab's nodes away
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [nodes/demo.yml]
  tasks:
    - name: Remove the nodes
      ansible.builtin.include_tasks: nodes/destroy.yml

    - name: Put the host's kernel settings back
      ansible.builtin.command:
        argv: ["{{ playbook_dir }}/nodes/kernel_settings", restore]
      register: lab_settings
      changed_when: lab_settings.stdout != ''
      become: true
