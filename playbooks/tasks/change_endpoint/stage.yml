---
# One stage that is not a visit: runs the task file `stage` on the hosts that the plan lists for it, unless something has failed before.
- name: "{{ title | default('Run a stage') }}"
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups | quorum.kubeadm._unless_skipped(hostvars | default({})) }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    change: "{{ plan.change_endpoint }}"
    own: "{{ change.hosts[inventory_hostname] }}"
    works: "{{ walk.visits.nodes | length > 0 and plan.change_endpoint is not none and not ansible_check_mode }}"
  tasks:
    - name: Run the stage
      environment:
        # As in visit.yml.
        QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
      block:
        - name: Run the tasks of the stage
          ansible.builtin.include_tasks: "{{ stage }}.yml"
          when: works and inventory_hostname in change.stages[stage] and walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
      rescue:
        # The host stays in the run, so that the last play marks the Lease and reports the failure.
        - name: Record the failure
          ansible.builtin.set_fact:
            visit_failed: >-
              {{ ansible_failed_task.name }}{{ (inventory_hostname in walk.visits.nodes) | ternary('', ' on ' ~ inventory_hostname) }}:
              {{ ansible_failed_result | quorum.kubeadm._why_failed }}
          delegate_to: "{{ (inventory_hostname in walk.visits.nodes) | ternary(inventory_hostname, walk.visits.nodes[0]) }}"
          delegate_facts: true

    - name: Stop the run after a lost connection
      ansible.builtin.set_fact:
        visit_failed: "the run cannot continue without {{ ansible_play_hosts_all | reject('in', ansible_play_hosts) | join(', ') }}"
      delegate_to: "{{ walk.visits.nodes | first | default(inventory_hostname) }}"
      delegate_facts: true
      run_once: true
      when: works and ansible_play_hosts != ansible_play_hosts_all
