---
# What comes before `kubeadm init` where a cluster is restored, and leaves nothing to it. Nothing is stopped until all checks have passed.
- name: Restore the snapshot
  vars:
    __restore_holder: "{{ (plan.etcd.joining | map(attribute='host') | list + [plan.primary]) | first }}"
    __restore_staged: "{{ hostvars[__restore_holder].__restore_prepared }}"
  module_defaults:
    quorum.kubeadm._kubeadm_restore:
      archive: "{{ (plan.restore.host | length > 0) | ternary(omit, plan.restore.path) }}"
      identity: "{{ plan.words.restore_identity | default(omit, true) }}"
      path: "{{ (plan.restore.host | length > 0) | ternary(plan.restore.path, omit) }}"
      cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      run: "{{ plan.lease.run }}"
  block:
    - name: Restore the snapshot into a staging directory
      quorum.kubeadm._kubeadm_restore:
        phase: prepared
        bump: "{{ plan.restore.bump }}"
      # With a dedicated etcd, the primary gets the keys and the first etcd host the data.
      when: inventory_hostname in [plan.primary] + plan.etcd.joining[:1] | map(attribute='host') | list and plan.restore.path | length > 0
      register: __restore_prepared

    - name: Run kubeadm's checks before anything is stopped
      quorum.kubeadm._kubeadm_restore:
        phase: checked
        role: "{{ 'first' if inventory_hostname == plan.primary else node.control_plane | ternary('joining', 'etcd') }}"
        patches: "{{ node.patches }}"
        database_size: "{{ __restore_staged.size | default(0) }}"
      # Check mode has not prepared a new machine.
      when:
        - plan.restore.path | length > 0 and (node.control_plane or node.runs_etcd)
        - inventory_hostname in plan.restore.replaced or not ansible_check_mode
      register: __restore_checked

    - name: Stop the old control planes and back up their data
      quorum.kubeadm._restore_node:
        replaced_control_plane:
          cri_socket: "{{ node.init_configuration.nodeRegistration.criSocket | default(omit) }}"
          etcd_directories: "{{ __restore_checked.etcd_directories | default(omit) }}"
          pod_subnets: "{{ plan.inputs.pod_subnets }}"
      when: plan.restore.path | length > 0 and node.control_plane

    # After all API servers, so that none writes to one of the members that are left.
    - name: Stop the old etcd members and back up their data
      quorum.kubeadm._restore_node:
        replaced_control_plane:
          cri_socket: "{{ node.init_configuration.nodeRegistration.criSocket | default(omit) }}"
          etcd_directories: "{{ __restore_checked.etcd_directories | default(omit) }}"
      when: plan.restore.path | length > 0 and not node.control_plane

    # It also keeps the timer on each host of etcd from deleting the snapshot.
    - name: Record which data the API servers have to serve
      quorum.kubeadm.config_files:
        files:
          - path: /var/lib/quorum.kubeadm/unfinished-restore.json
            content: "{{ __restore_staged.record | combine({'named': plan.words.restore | string}) | to_json }}\n"
            mode: "0600"
      when: (node.control_plane or node.runs_etcd) and __restore_staged.record is defined

    - name: Start the members of the dedicated etcd
      ansible.builtin.include_tasks: ../etcd/members.yml
      when: plan.etcd.joining | length > 0

    # Not before: what is kept may be encrypted by keys that only the old files have.
    - name: Write the control plane files
      ansible.builtin.import_tasks: ../nodes/control_plane_files.yml

    - name: Restore the first control plane
      quorum.kubeadm._kubeadm_restore:
        phase: started
        provider_ids: "{{ plan.restore_provider_ids | default(omit) }}"
        etcd_directories: "{{ __restore_checked.etcd_directories | default(omit) }}"
      when: inventory_hostname == plan.primary
