---
- name: Take the lab's nodes away
  hosts: localhost
  connection: local
  gather_facts: false
  vars_files: [nodes/demo.yml]
  tasks:
    - name: Remove the nodes
      ansible.builtin.include_tasks: nodes/destroy.yml
