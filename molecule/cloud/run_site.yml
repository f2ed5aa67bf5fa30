---
# A user's run of site.yml beside Molecule's own, on the inventory with the late worker.
#   limit:  what --limit is given
#   expect: expressions that are true of its `output`
- name: Run site.yml
  # No module runs a playbook with a --limit of its own.
  ansible.builtin.command:
    argv:
      - ansible-playbook
      - --inventory={{ lookup('env', 'MOLECULE_INVENTORY_FILE') }}
      - --inventory={{ playbook_dir }}/inventory/late.yml
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/cluster.yml
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/containers.yml
      - --extra-vars=@{{ playbook_dir }}/vars.yml
      - --extra-vars=lab_state={{ lab_state }}
      - --limit={{ limit }}
      - --diff
      - "{{ playbook_dir }}/../../site.yml"
  environment:
    ANSIBLE_NOCOLOR: "1"
    ANSIBLE_FORCE_COLOR: "0"
    ANSIBLE_STDOUT_CALLBACK: default
  changed_when: true
  delegate_to: localhost
  register: ran

- name: Show its last words
  ansible.builtin.debug:
    msg: "{{ ran.stdout_lines[-24:] }}"

- name: Check what it said
  ansible.builtin.assert:
    that: "{{ expect }}"
  vars:
    output: "{{ ran.stdout }}"
