---
# Lets all API servers encrypt by the key that the inventory describes, or not any more: docs/configuration/encryption.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rotate_encryption_key

- name: Begin
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: rotate_encryption_key

# All control planes at the same time, and none a step ahead: it could write what the others cannot read.
- name: Change the key
  hosts: "{{ groups['visited_control_planes'] | default([]) }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    procedure: rotate_encryption_key
    plan: "{{ planned.plan }}"
    goes_on: "{{ walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0 }}"
  tasks:
    - name: Begin
      ansible.builtin.set_fact:
        visit_began: "{{ now().timestamp() }}"
        visit_stage: work

    - name: Let all API servers read by the new key
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: lets API servers read by the new key
        layout: "{{ plan.encryption.readable[inventory_hostname] }}"

    - name: Let all API servers write by the new key
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: lets API servers write by the new key
        layout: "{{ plan.encryption.written }}"
      when: goes_on

    - name: Write all objects anew
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/objects.yml
      when: goes_on and inventory_hostname == plan.primary

    - name: Take the old key away
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: takes the old key away
        layout: "{{ plan.encryption.described }}"
      when: goes_on

    - name: End
      ansible.builtin.set_fact:
        visit_stage: done
        visit_ended: "{{ now().timestamp() }}"

- name: End
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: rotate_encryption_key

- name: Say what is left to do
  hosts: control_planes
  gather_facts: false
  tasks:
    - name: Say what is left to do
      quorum.kubeadm.cluster_summary:
        plan: "{{ planned.plan }}"
      run_once: true
