---
# Brings a cluster to its inventory, by the other playbooks in a safe order: docs/operations/apply.md. Each stage runs only if the plan finds it due.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars: {procedure: apply}

- name: Decide on change_endpoint
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: change_endpoint}

# First, because every other procedure refuses another endpoint.
- name: Change the endpoint
  ansible.builtin.import_playbook: change_endpoint.yml
  vars: {__part_of: apply}

- name: Decide on check_upgrade
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: check_upgrade}

- name: Check the upgrade
  ansible.builtin.import_playbook: look.yml
  vars: {procedure: upgrade}

- name: Check that the upgrade loses no setting
  ansible.builtin.import_playbook: tasks/drift/preserve.yml
  vars: {preserved_before: upgrade}

- name: Decide on look_again
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: look_again}

- name: Gather facts and plan again
  ansible.builtin.import_playbook: look.yml
  vars: {procedure: apply}

- name: Decide on compare
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: compare}

- name: Compare the hosts with the plan
  ansible.builtin.import_playbook: tasks/site/comparison.yml
  vars: {procedure: apply}

- name: Decide on outline
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: outline}

- name: Plan the steps
  ansible.builtin.import_playbook: tasks/apply/outline.yml

- name: Decide on first_site
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: first_site}

- name: Correct and join what the rolling procedures need
  ansible.builtin.import_playbook: tasks/apply/site.yml
  vars: {__site_is_first: true}

- name: Decide on upgrade
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: upgrade}

# Before the settings, whose defaults depend on the version.
- name: Upgrade the cluster
  ansible.builtin.import_playbook: upgrade.yml
  vars: {__part_of: apply}

- name: Decide on reconfigure
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: reconfigure}

- name: Change the settings
  ansible.builtin.import_playbook: reconfigure.yml
  vars: {__part_of: apply}

- name: Decide on rotate_encryption_key
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: rotate_encryption_key}

- name: Encrypt the objects
  ansible.builtin.import_playbook: rotate_encryption_key.yml
  vars: {__part_of: apply}

- name: Decide on plan_site
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: plan_site}

- name: Plan the rest
  ansible.builtin.import_playbook: site_plan.yml
  vars: {procedure: site}

- name: Decide on site
  ansible.builtin.import_playbook: tasks/apply/stage.yml
  vars: {__entered: site}

- name: Build, correct and join
  ansible.builtin.import_playbook: tasks/apply/site.yml

# A check run that ends with the plan runs none of its steps, and would report that nothing changes.
- name: Check the plan
  hosts: "{{ hostvars.localhost.__apply.affected | default([]) }}"
  gather_facts: false
  tasks:
    - name: Carry out the plan
      ansible.builtin.set_fact:
        __apply_is_affected: true
      changed_when: true

- name: Finish
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts(always=true) }}"
  gather_facts: false
  tasks:
    - name: Print the totals
      quorum.kubeadm._plan:
        step: totals
      run_once: true
