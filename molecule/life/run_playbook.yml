---
# A user's command.
#   playbook: below playbooks/
#   age:      a file of inputs/, what the inventory says meanwhile
#   words:    further words of the command
#   expect:   expressions that are true of its `output`
- name: Run the playbook
  # No module runs a playbook with other inputs than those of the run.
  ansible.builtin.command:
    argv: "{{ command + (words | default([], true) | list) }}"
  environment:
    ANSIBLE_NOCOLOR: "1"
    ANSIBLE_FORCE_COLOR: "0"
    ANSIBLE_STDOUT_CALLBACK: default
  vars:
    command:
      - ansible-playbook
      - "{{ playbook_dir }}/../../playbooks/{{ playbook }}"
      - --inventory={{ lookup('env', 'MOLECULE_INVENTORY_FILE') }}
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/cluster.yml
      - --extra-vars=@{{ playbook_dir }}/../../inventories/lab/group_vars/all/containers.yml
      - --extra-vars=@{{ playbook_dir }}/inputs/always.yml
      - --extra-vars=@{{ playbook_dir }}/inputs/{{ age }}.yml
      - --extra-vars=lab_state={{ lab_state }}
      - --extra-vars=cluster_fetch_kubeconfig_to={{ cluster_fetch_kubeconfig_to }}
  changed_when: true
  delegate_to: localhost
  register: ran

- name: Show its last words
  ansible.builtin.debug:
    # From the table of costs on, which stands before the recap and the times of all plays.
    msg: "{{ ran.stdout_lines[-100:] }}"

- name: Check what it said
  ansible.builtin.assert:
    that: "{{ expect }}"
    # Only the failed task is shown at the end of a test run.
    fail_msg: "{{ [playbook] + ran.stdout_lines | select('search', '^[✓✗!] |^Kubernetes API|^Failed|still open|read back|WARNING') + ran.stderr_lines }}"
  vars:
    output: "{{ ran.stdout }}"
