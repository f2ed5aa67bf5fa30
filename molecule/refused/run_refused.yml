---
- name: "{{ state.is | capitalize }}"
  # What a machine is like, no module can make it.
  ansible.builtin.command: "{{ item }}"
  loop: "{{ state.before | default([]) }}"
  delegate_to: "{{ state.host }}"
  changed_when: true

- name: Run site.yml
  # No module runs a playbook that is expected to fail.
  ansible.builtin.command:
    argv: "{{ command + state.words | default([]) }}"
  environment:
    ANSIBLE_NOCOLOR: "1"
    ANSIBLE_FORCE_COLOR: "0"
    ANSIBLE_STDOUT_CALLBACK: default
  vars:
    command:
      - ansible-playbook
      - "{{ playbook_dir }}/../../site.yml"
      - --inventory={{ lookup('env', 'MOLECULE_INVENTORY_FILE') }}
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/cluster.yml
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/containers.yml
      - --extra-vars=lab_state={{ lab_state }}
      - --extra-vars=cluster_endpoint_address=198.18.81.10
  register: ran
  changed_when: false
  failed_when: ran.rc == 0

- name: Mend it
  ansible.builtin.command: "{{ item }}"
  loop: "{{ state.after | default([]) }}"
  delegate_to: "{{ state.host }}"
  changed_when: true

- name: Check that it was refused by name, and that nothing was changed
  ansible.builtin.assert:
    that:
      - ('\n- ' ~ state.said) in ran.stdout
      - ran.stdout is not search('changed=[1-9]')
    fail_msg: "{{ ran.stdout }}"
