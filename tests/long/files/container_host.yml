---
- name: Create the lab's containers inside a virtual machine
  hosts: cp1
  gather_facts: false
  vars_files: [../../../lab/nodes/demo.yml]
  tasks:
    # The second is the rule that lab/nodes/create.yml would insert at the top, where it would cut this connection.
    - name: Keep the guest's own network reachable
      ansible.builtin.iptables:
        chain: OUTPUT
        out_interface: "!qk+"
        destination: "{{ item.destination }}"
        jump: "{{ item.jump }}"
        comment: quorum-lab
      loop:
        - {destination: 198.18.65.0/24, jump: ACCEPT}
        - {destination: 198.18.0.0/15, jump: REJECT}

    - name: Create the nodes
      ansible.builtin.include_tasks: ../../../lab/nodes/create.yml
