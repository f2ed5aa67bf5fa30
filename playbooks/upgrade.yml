---
# Brings the nodes of a living cluster to another version of Kubernetes, one after the other: docs/operations/upgrade.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: upgrade

- name: Upgrade the cluster
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml

# Where cluster_upgrade_path has a further version: else there is nobody in the group. Three minor versions are supported, so there is seldom a third.
- name: Gather facts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: upgrade
    everybody: "{{ groups.upgraded_further | default([]) }}"

- name: Upgrade to the next version
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml
  vars:
    everybody: "{{ groups.upgraded_further | default([]) }}"
    round: _again

- name: Check the upgrade path
  hosts: "{{ groups.upgraded_further | default([]) }}"
  gather_facts: false
  tasks:
    - name: Check that the last version of the upgrade path is reached
      ansible.builtin.assert:
        that: further | length == 0
        fail_msg: "Kubernetes {{ planned.plan.upgrade.version }} is reached. Run the same command again to upgrade to {{ further | first | default('') }}."
        quiet: true
      vars:
        further: "{{ planned.plan.upgrade.further }}"
      # Where nothing was left to do, --limit keeps the nodes away that come first.
      when: planned.plan.todo | length > 0
      run_once: true
