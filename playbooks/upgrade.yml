---
# Brings the nodes of a living cluster to another version of Kubernetes, one after the other: docs/operations/upgrade.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: upgrade

- name: Upgrade
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml

# Where cluster_upgrade_path has a further version: else there is nobody in the group. Three minor versions are supported, so there is seldom a third.
- name: Look at the hosts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: upgrade
    everybody: "{{ groups.upgraded_further | default([]) }}"

- name: Upgrade to the next version
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml
  vars:
    everybody: "{{ groups.upgraded_further | default([]) }}"
    round: _again

- name: Say where the path goes on
  hosts: "{{ groups.upgraded_further | default([]) }}"
  gather_facts: false
  tasks:
    - name: Require that this was the last version of the path
      ansible.builtin.assert:
        that: further | length == 0
        fail_msg: "Kubernetes {{ planned.plan.upgrade.version }} is reached. Run the same command again, which goes on to {{ further | first | default('') }}."
        quiet: true
      vars:
        further: "{{ planned.plan.upgrade.further }}"
      # Where nothing was left to do, --limit keeps the nodes away that come first.
      when: planned.plan.todo | length > 0
      run_once: true
