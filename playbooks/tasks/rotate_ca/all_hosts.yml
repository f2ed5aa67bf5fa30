---
# Work between the visits: runs the task file `part` on all hosts, unless something has failed before.
- name: "{{ title | default('Work on all hosts') }}"
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    rotation: "{{ plan.rotate_ca }}"
  tasks:
    - name: End the play if there is no work, or after a failure
      ansible.builtin.meta: end_play
      when: ansible_check_mode or walk.visits.nodes | length == 0 or walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length > 0

    - name: Work on all hosts
      # No host goes on while another has failed. A lost connection ends the run, and the next one takes its Lease over.
      any_errors_fatal: true
      environment:
        # As in visit.yml.
        QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
      block:
        - name: Run the tasks
          ansible.builtin.include_tasks: "{{ part }}.yml"
      rescue:
        # The last play marks the Lease and reports it.
        - name: Record the failure
          ansible.builtin.set_fact:
            visit_failed: "{{ ansible_failed_task.name }} on {{ inventory_hostname }}: {{ ansible_failed_result | quorum.kubeadm._why_failed }}"
          delegate_to: "{{ walk.visits.nodes[0] }}"
          delegate_facts: true
          when: ansible_failed_result is defined

        - name: Keep the other hosts in the run
          ansible.builtin.meta: clear_host_errors
          when: hostvars[walk.visits.nodes[0]].visit_failed is defined
