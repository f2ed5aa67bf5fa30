---
# Nothing restarts for this, so it needs no visit.
- name: Configure the orderly shutdown
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('ways') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    ways: "{{ plan.ways[inventory_hostname] }}"
  tasks:
    - name: Configure the shutdown service
      ansible.builtin.import_tasks: service.yml
      # Not after stop_after or stop_before.
      when: not hostvars.localhost.__progress.is_clean | default(false)
