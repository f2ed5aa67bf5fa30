---
# A further version of the path, for the hosts that the round before has queued. `round` and `next_round` are the suffixes of their groups.
- name: Gather facts and plan again
  ansible.builtin.import_playbook: ../../look.yml
  vars:
    procedure: upgrade
    everybody: &queued "{{ groups['upgraded_further' ~ round] | default([]) }}"

- name: Upgrade to the next version
  ansible.builtin.import_playbook: one_version.yml
  vars:
    everybody: *queued
