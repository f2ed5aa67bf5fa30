---
# Lets all API servers encrypt by the key that the inventory describes, or not any more: docs/configuration/encryption.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rotate_encryption_key

- name: Check the encrypted objects
  hosts: control_planes
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    # Also if nothing is to be rotated: the last lines say which keys are unused.
    - name: Check in etcd that the keys of all objects are known
      quorum.kubeadm.stored_encryption:
        layout: "{{ plan.encryption.written }}"
      when: inventory_hostname == plan.primary and plan.encryption.written | length > 0

    - name: Check that all objects can be rewritten
      quorum.kubeadm.object_rewrite:
        resources: "{{ plan.encryption.resources }}"
        retired: "{{ plan.encryption.retired }}"
        dry_run: true
      when: inventory_hostname == plan.primary and plan.todo | length > 0

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: rotate_encryption_key

# All control planes at the same time, and none a step ahead: it could write what the others cannot read.
- name: Rotate the encryption key
  hosts: "{{ groups['visited_control_planes'] | default([]) }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    procedure: rotate_encryption_key
    plan: "{{ planned.plan }}"
    goes_on: "{{ walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0 }}"
  tasks:
    - name: Record the start time
      ansible.builtin.set_fact:
        visit_began: "{{ now().timestamp() }}"
        visit_stage: work

    - name: Add the new key for decryption
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: lets API servers read by the new key
        layout: "{{ plan.encryption.readable[inventory_hostname] }}"

    - name: Switch encryption to the new key
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: lets API servers write by the new key
        layout: "{{ plan.encryption.written }}"
      when: goes_on

    - name: Rewrite all encrypted objects
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/objects.yml
      when: goes_on and inventory_hostname == plan.primary

    - name: Remove the old key
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: takes the old key away
        layout: "{{ plan.encryption.described }}"
      when: goes_on

    - name: Record the end time
      ansible.builtin.set_fact:
        visit_stage: done
        visit_ended: "{{ now().timestamp() }}"

    - name: Apply the rules after the rotation
      ansible.builtin.import_tasks: tasks/maintenance/after_wave.yml
      vars:
        wave_hosts: "{{ ansible_play_hosts }}"

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: rotate_encryption_key

- name: Print the next steps
  hosts: control_planes
  gather_facts: false
  tasks:
    - name: Print the next steps
      quorum.kubeadm.cluster_summary:
        plan: "{{ planned.plan }}"
      run_once: true
