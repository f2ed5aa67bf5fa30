---
# One step on one control plane, while the others do the same. `layout` says which keys its API server has after it, and in which order.
- name: Update the API server's encryption keys
  block:
    - name: Write and load the keys
      when: not query('quorum.kubeadm._lost_connections')
      block:
        # Fails where another run has taken the Lease.
        - name: Record the step in the Lease
          quorum.kubeadm._procedure_lease:
            run: "{{ plan.lease.run }}"
            procedure: "{{ procedure }}"
            step: "{{ step }}"
          when: inventory_hostname == plan.primary
          register: __visit_lease

        - name: Record the API server's answers
          quorum.kubeadm._visit:
            api_server_answers: {}
          register: __visit_recorded

        - name: Write the encryption configuration
          ansible.builtin.include_tasks: ../nodes/encryption.yml

        # Its wait for watches passes while the API servers load the file.
        - name: Note the moment from which etcd gets no old value
          quorum.kubeadm._etcd_old_values:
            state: noted
          delegate_to: "{{ plan.encryption.members | first | default(inventory_hostname) }}"
          when: is_rewritten | default(false) and inventory_hostname == plan.primary and plan.encryption.members | length > 0
          register: __visit_noted

        - name: Wait until the API server has loaded the encryption configuration
          quorum.kubeadm._encryption_rollout:
            encryption_in_force:
              layout: "{{ layout }}"
          register: __visit_used

        - name: Compare the API server's answers
          quorum.kubeadm._visit:
            api_server_answers:
              state: compared
          register: __visit_compared

    - name: Fail after a lost connection
      ansible.builtin.import_tasks: ../maintenance/none_lost.yml
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm._why_failed }}"
