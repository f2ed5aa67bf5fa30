---
# One step on one control plane, while the others do the same. `layout` says which keys its API server has after it, and in which order.
- name: Give the API server its keys
  block:
    # Fails where another run has taken the Lease.
    - name: Say so in the Lease
      quorum.kubeadm.procedure_lease:
        run: "{{ plan.lease.run }}"
        procedure: "{{ procedure }}"
        step: "{{ step }}"
      when: inventory_hostname == plan.primary

    - name: Write the file with the keys
      ansible.builtin.include_role:
        name: quorum.kubeadm.control_plane_files
        rolespec_validate: false
      vars:
        # Past the plan, which holds no secret.
        control_plane_files_list: "{{ layout | quorum.kubeadm.encryption_files(cluster_encryption_keys | default([], true)) }}"

    - name: Wait until the API server uses it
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
    - name: Remember what went wrong
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm.why_failed }}"
