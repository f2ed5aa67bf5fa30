---
# One step on one control plane, while the others do the same. `layout` says which keys its API server has after it, and in which order.
- name: Update the API server's encryption keys
  block:
    # Fails where another run has taken the Lease.
    - name: Record the step in the Lease
      quorum.kubeadm.procedure_lease:
        run: "{{ plan.lease.run }}"
        procedure: "{{ procedure }}"
        step: "{{ step }}"
      when: inventory_hostname == plan.primary

    - name: Write the encryption configuration
      ansible.builtin.include_role:
        name: quorum.kubeadm.control_plane_files
        rolespec_validate: false
      vars:
        # Past the plan, which holds no secret.
        control_plane_files_list: "{{ layout | quorum.kubeadm.encryption_files(cluster_encryption_keys | default([], true)) }}"

    - name: Wait until the API server has loaded the encryption configuration
      quorum.kubeadm.encryption_in_force:
        layout: "{{ layout }}"
      register: used

    # Where a play ignores hosts that do not answer, nothing else would say so.
    - name: Require that this was seen
      ansible.builtin.assert:
        that: used is not unreachable
        fail_msg: "The connection to {{ inventory_hostname }} broke while its API server was given its keys; run again."
        quiet: true
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm.why_failed }}"
