---
# Brings the nodes of a living cluster to another version of Kubernetes, one after the other: docs/operations/upgrade.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: upgrade

- name: Upgrade the cluster
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml
  vars:
    round: _1
    next_round: _2

# One round for each supported minor version, because Ansible cannot repeat plays: import_playbook takes no loop, and one that imports itself never ends.
# A loop of tasks has no `serial`, so every host would pass through the turn of every other one. A round has hosts only if the path has a further version.
- name: Upgrade to the second version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _2, next_round: _3}

- name: Upgrade to the third version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _3, next_round: _4}

- name: Upgrade to the fourth version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _4, next_round: _5}

- name: Upgrade to the fifth version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _5, next_round: _6}

- name: Upgrade to the sixth version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _6, next_round: _7}

- name: Upgrade to the seventh version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _7, next_round: _8}

- name: Upgrade to the eighth version of the path
  ansible.builtin.import_playbook: tasks/upgrade/next_version.yml
  vars: {round: _8, next_round: _9}

- name: Check the upgrade path
  hosts: "{{ groups.upgraded_further_9 | default([]) }}"
  gather_facts: false
  tasks:
    - name: Report that the upgrade path has more versions than one run takes
      ansible.builtin.fail:
        msg: "Kubernetes {{ planned.plan.upgrade.version }} is reached. Run the same command again to upgrade to {{ planned.plan.upgrade.further[0] }}."
      run_once: true
