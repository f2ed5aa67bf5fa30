---
# Lets all API servers encrypt by a new key, generated or from the inventory, or not any more: docs/configuration/encryption.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rotate_encryption_key

- name: Check the encrypted objects
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts('control_planes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars: &searches
    plan: "{{ planned.plan }}"
    searching: "{{ plan.encryption.members or plan.encryption.encrypts | ternary([plan.primary], []) }}"
  tasks:
    # Also if nothing is to be rotated: the last lines say which keys are unused.
    - name: Check in etcd that the keys of all objects are known
      quorum.kubeadm.stored_encryption:
        layout: "{{ plan.encryption.written }}"
      when: inventory_hostname == plan.primary and plan.encryption.written | length > 0
      register: __stored

    # The API servers' files do not show whether an earlier run came to its end, or what a restore has brought back.
    - name: Search etcd's files for old values
      quorum.kubeadm._etcd_old_values:
        layout: "{{ plan.encryption.described }}"
        prefix: "{{ hostvars[plan.primary].__stored.prefix }}"
      when: inventory_hostname in searching
      register: __searched

    - name: Decide whether the objects are rewritten
      ansible.builtin.set_fact:
        __rewrites: "{{ plan.encryption.described | length > 0 and (plan.todo + old_values) | length > 0 }}"
      vars:
        old_values: "{{ searching | map('extract', hostvars, ['__searched', 'found']) | flatten }}"

    - name: Say why the objects are rewritten although the keys stay
      ansible.builtin.debug:
        msg: >-
          Plan: rewrite the objects{{ plan.encryption.members | ternary(' and erase the old values', '') }},
          since on {{ inventory_hostname }} {{ __searched.found | first }}.
      when: plan.todo | length == 0 and __searched.found | default([]) | length > 0

    - name: Check that all objects can be rewritten
      quorum.kubeadm._encryption_rollout:
        object_rewrite:
          resources: "{{ plan.encryption.resources }}"
          retired: "{{ plan.encryption.retired }}"
          dry_run: true
      when: inventory_hostname == plan.primary and __rewrites

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: rotate_encryption_key
    todo: "{{ plan.todo + hostvars[plan.primary].__rewrites | ternary(plan.encryption.readable | list + plan.encryption.members, []) }}"

# All control planes at the same time, and none a step ahead: it could write what the others cannot read.
- name: Rotate the encryption key
  hosts: "{{ groups['visited_control_planes'] | default([]) | intersect(groups['control_planes'] | default([])) }}"
  gather_facts: false
  ignore_unreachable: true
  vars:
    procedure: rotate_encryption_key
    plan: "{{ planned.plan }}"
    goes_on: "{{ walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0 }}"
  tasks:
    - name: End the play if nodes only return to service
      ansible.builtin.meta: end_play
      when: not __rewrites

    # After a failure from here on, the Lease keeps other procedures out.
    - name: Record the start of the work
      ansible.builtin.set_fact:
        visit_stage: work

    - name: Add the new key for decryption
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        # From the key's name in the Lease, the run after a killed one knows which key to continue with.
        step: lets API servers read by the new key {{ plan.encryption.new_key }}
        layout: "{{ plan.encryption.readable[inventory_hostname] }}"

    - name: Switch encryption to the new key
      ansible.builtin.include_tasks: tasks/rotate_encryption_key/step.yml
      vars:
        step: lets API servers write by the new key {{ plan.encryption.new_key }}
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
        is_rewritten: true
      when: goes_on

- name: Erase the old values from one etcd member at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: rotate_encryption_key
    work: ../rotate_encryption_key/erase.yml
    visit_keeps_probes: true

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: rotate_encryption_key

- name: Print the next steps
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts('control_planes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars: *searches
  tasks:
    # A member that falls behind gets the database of another, which may not have had its turn.
    - name: Check that no old value has come back
      quorum.kubeadm._etcd_old_values:
        layout: "{{ plan.encryption.described }}"
        prefix: "{{ hostvars[plan.primary].__stored.prefix }}"
      when: __rewrites and inventory_hostname in searching and not ansible_check_mode
      register: __searched

    - name: Fail if one has
      ansible.builtin.fail:
        msg: "{{ __searched.found | join('; ') }}. Run `ansible-playbook quorum.kubeadm.rotate_encryption_key` again."
      when: __searched.found | default([]) | length > 0

    - name: List the copies of etcd's data that keep old values
      ansible.builtin.debug:
        msg: "Earlier copies of etcd's data on {{ inventory_hostname }}: {{ __visit_erased.copies | join(', ') }}"
      when: __visit_erased.copies | default([]) | length > 0

    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ plan }}"
      run_once: true
