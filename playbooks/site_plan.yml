---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Gathers facts, checks the inventory and computes `plan`, from which the later steps give the roles their variables. No host is changed.
# Those steps take their hosts from the plan too, by the filters _hosts_in_scope and _planned_hosts: a host that matches the inventory is left out.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml

- name: Compare the hosts with the plan
  ansible.builtin.import_playbook: tasks/site/comparison.yml
