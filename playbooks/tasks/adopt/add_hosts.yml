---
- name: Add the other nodes, with the connection variables of a given host
  ansible.builtin.add_host:
    name: "{{ item.name }}"
    groups: discovered_nodes
    # The variables of the group all apply to the new host too, and may use this one.
    inventory_dir: "{{ given.inventory_dir | default(omit) }}"
    ansible_host: "{{ item.address }}"
    ansible_connection: "{{ given.ansible_connection | default(omit) }}"
    ansible_port: "{{ given.ansible_port | default(omit) }}"
    ansible_user: "{{ given.ansible_user | default(omit) }}"
    ansible_password: "{{ given.ansible_password | default(omit) }}"
    ansible_private_key: "{{ given.ansible_private_key | default(omit) }}"
    ansible_private_key_file: "{{ given.ansible_private_key_file | default(omit) }}"
    ansible_python_interpreter: "{{ given.ansible_python_interpreter | default(omit) }}"
    ansible_pipelining: "{{ given.ansible_pipelining | default(omit) }}"
    ansible_remote_tmp: "{{ given.ansible_remote_tmp | default(omit) }}"
    ansible_host_key_checking: "{{ given.ansible_host_key_checking | default(omit) }}"
    ansible_ssh_port: "{{ given.ansible_ssh_port | default(omit) }}"
    ansible_ssh_user: "{{ given.ansible_ssh_user | default(omit) }}"
    ansible_ssh_pass: "{{ given.ansible_ssh_pass | default(omit) }}"
    ansible_ssh_password: "{{ given.ansible_ssh_password | default(omit) }}"
    ansible_ssh_private_key_file: "{{ given.ansible_ssh_private_key_file | default(omit) }}"
    ansible_ssh_args: "{{ given.ansible_ssh_args | default(omit) }}"
    ansible_ssh_common_args: "{{ given.ansible_ssh_common_args | default(omit) }}"
    ansible_ssh_extra_args: "{{ given.ansible_ssh_extra_args | default(omit) }}"
    ansible_ssh_executable: "{{ given.ansible_ssh_executable | default(omit) }}"
    ansible_ssh_pipelining: "{{ given.ansible_ssh_pipelining | default(omit) }}"
    ansible_become: "{{ given.ansible_become | default(omit) }}"
    ansible_become_method: "{{ given.ansible_become_method | default(omit) }}"
    ansible_become_user: "{{ given.ansible_become_user | default(omit) }}"
    ansible_become_exe: "{{ given.ansible_become_exe | default(omit) }}"
    ansible_become_flags: "{{ given.ansible_become_flags | default(omit) }}"
    ansible_become_password: "{{ given.ansible_become_password | default(omit) }}"
    ansible_become_pass: "{{ given.ansible_become_pass | default(omit) }}"
  vars:
    given: "{{ hostvars[item.like] }}"
  loop: "{{ discovered.hosts }}"
  changed_when: false
  # The result has the passwords.
  no_log: true
