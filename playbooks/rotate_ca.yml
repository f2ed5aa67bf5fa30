---
# Replaces the CAs and the key of service accounts, in three stages of which the last is a run of its own: docs/operations/rotate-ca.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rotate_ca

- name: Check the old CAs and what depends on them
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    rotation: "{{ plan.rotate_ca }}"
  tasks:
    - name: Replace the CAs after an expiry or a missed rotation
      ansible.builtin.include_tasks: tasks/rotate_ca/at_once.yml
      when: rotation.step in ['revive', 'catch_up'] and not ansible_check_mode

    - name: Find what depends on the old CAs and keys
      ansible.builtin.include_tasks: tasks/rotate_ca/dependents.yml
      when: rotation.step in ['wait', 'distrust'] and (ansible_check_mode or not rotation.restarts_pods)

- name: Run the next stage
  ansible.builtin.import_playbook: tasks/rotate_ca/one_stage.yml

- name: Gather facts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rotate_ca
    everybody: "{{ groups.rotated_further | default([]) }}"

- name: Run the second stage after the first
  ansible.builtin.import_playbook: tasks/rotate_ca/one_stage.yml
  vars:
    everybody: "{{ groups.rotated_further | default([]) }}"
    round: _again

- name: Print the next steps
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups(['control_planes', 'workers']) }}"
  gather_facts: false
  tasks:
    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ planned.plan }}"
      run_once: true
      when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
