---
# Runs the task file `work` on a node that is still in service, before any node is drained. As for visit.yml, the play ignores unreachable hosts,
# and each task of `work` that connects to a host registers its result.
- name: Prepare the node
  environment:
    # As in visit.yml.
    QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
  block:
    - name: Prepare the node while it is in service
      when: not query('quorum.kubeadm._lost_connections')
      block:
        - name: Run the procedure's preparation
          ansible.builtin.include_tasks: "{{ work }}"
          when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

    - name: Fail after a lost connection
      ansible.builtin.import_tasks: none_lost.yml

    # The tasks above may all have been skipped or delegated.
    - name: Wait until the host is reachable
      ansible.builtin.wait_for_connection:
        timeout: 30
  rescue:
    # The host has to stay in the run until the last play has said what is left; no node is visited then.
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm._why_failed }}"
