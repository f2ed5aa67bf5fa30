---
# One stage, after a look. `everybody` and `round` are as in begin.yml. A check run ends after the plan: there are no new keys to go on with.
- name: Start the procedure
  ansible.builtin.import_playbook: ../../begin.yml
  vars:
    procedure: rotate_ca
    has_other_work: "{{ planned.plan.rotate_ca.step in ['revive', 'catch_up'] }}"

- name: Prepare the stage
  ansible.builtin.import_playbook: all_hosts.yml
  vars: {part: before, title: Prepare the stage}

- name: Run the stage on one node at a time
  ansible.builtin.import_playbook: ../../visits.yml
  vars:
    procedure: rotate_ca
    work: ../rotate_ca/work.yml
    visit_keeps_probes: true
    rotation: "{{ planned.plan.rotate_ca }}"
    rotation_stage: "{{ rotation.step }}"
  when: not ansible_check_mode

- name: Complete the stage
  ansible.builtin.import_playbook: all_hosts.yml
  vars: {part: after, title: Complete the stage}

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: ../../kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: ../../end.yml
  vars:
    procedure: rotate_ca
  when: not ansible_check_mode
