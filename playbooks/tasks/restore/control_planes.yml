---
# What comes before `kubeadm init` where a cluster is restored, and leaves nothing to it. Until the snapshot is known to be good, nothing is stopped.
- name: Restore the snapshot
  module_defaults:
    quorum.kubeadm.kubeadm_restore:
      archive: "{{ (plan.restore.host | length > 0) | ternary(omit, plan.restore.path) }}"
      identity: "{{ plan.words.restore_identity | default(omit, true) }}"
      path: "{{ (plan.restore.host | length > 0) | ternary(plan.restore.path, omit) }}"
      cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      run: "{{ plan.lease.run }}"
  block:
    - name: Restore the snapshot into a staging directory
      quorum.kubeadm.kubeadm_restore:
        phase: prepared
        bump: "{{ plan.restore.bump }}"
      # With a dedicated etcd, the primary gets the keys and the first etcd host the data.
      when: inventory_hostname in [plan.primary] + plan.etcd.joining[:1] | map(attribute='host') | list and plan.restore.path | length > 0

    - name: Stop the old control planes and back up their data
      quorum.kubeadm.replaced_control_plane:
        pod_subnets: "{{ plan.inputs.pod_subnets }}"
      when: plan.restore.path | length > 0 and node.control_plane

    # After all API servers, so that none writes to one of the members that are left.
    - name: Stop the old etcd members and back up their data
      quorum.kubeadm.replaced_control_plane:
      when: plan.restore.path | length > 0 and not node.control_plane

    - name: Start the members of the dedicated etcd
      ansible.builtin.include_tasks: ../etcd/members.yml
      when: plan.etcd.joining | length > 0

    # Not before: what is kept may be encrypted by keys that only the old files have.
    - name: Write the control plane files
      ansible.builtin.import_tasks: ../nodes/control_plane_files.yml

    - name: Restore the first control plane
      quorum.kubeadm.kubeadm_restore:
        phase: started
      when: inventory_hostname == plan.primary
