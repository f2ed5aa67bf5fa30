---
# Between the look and the first change of `site` and `upgrade`, which `preserved_before` names: refuses a run that would lose settings of the nodes.
- name: Compare kubeadm's files with its ConfigMaps
  hosts: "{{ [] if everybody is defined and everybody | length == 0 else hostvars | default({}) | quorum.kubeadm._planned_hosts('compared') }}"
  gather_facts: false
  # The next play names a host that has no result.
  ignore_unreachable: true
  vars:
    node: "{{ planned.plan.nodes[inventory_hostname] | default(planned.plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Compare the files with what kubeadm would write from its ConfigMaps
      quorum.kubeadm._kubeadm_files: &from_config_maps
        # No ConfigMap has the settings of a dedicated etcd.
        cluster_configuration: "{{ node.cluster_configuration | default(living.cluster.documents.cluster | default('{}', true) | from_yaml) }}"
        kubelet_configuration: "{{ living.cluster.documents.kubelet | default('{}', true) | from_yaml }}"
        init_configuration: "{{ node.init_configuration }}"
        patches: "{{ node.patches }}"
        control_plane: "{{ node.control_plane }}"
        etcd_only: "{{ node.runs_etcd and not node.control_plane }}"
        addon_edits: "{{ preserved_before == 'upgrade' and node.control_plane }}"
      register: stored_files

- name: Check that no setting is lost
  hosts: "{{ everybody if everybody is defined else hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Compare the primary's files if --limit excludes the other control planes
      quorum.kubeadm._kubeadm_files: *from_config_maps
      vars:
        node: "{{ planned.plan.nodes[planned.plan.primary] }}"
      delegate_to: "{{ planned.plan.primary }}"
      run_once: true
      when:
        - preserved_before == 'site' and planned.plan.restore is none and not planned.plan.initialise
        - planned.plan.joining_control_planes | length > 0 and planned.plan.compared | length == 0
      register: primary_files

    - name: Check that the run preserves all settings
      quorum.kubeadm._plan:
        step: preservation
        before: "{{ preserved_before }}"
        cluster: "{{ living.cluster | default(omit) }}"
        files_variable: stored_files
        primary_files: "{{ primary_files }}"
      run_once: true
      register: preserved

    - name: Check in etcd that no object needs an encryption key that is removed
      quorum.kubeadm.stored_encryption:
        layout: "{{ __encryption.layout | default(omit) }}"
        file: "{{ __encryption.file | default(omit) }}"
      vars:
        __encryption: "{{ found.node.encryption | quorum.kubeadm._changed_encryption(stored_files.files) }}"
      # With discard_settings, kubeadm drops a flag that was set by hand, unless the upgrade first writes it into kubeadm-config.
      when:
        - preserved_before == 'upgrade' and stored_files.files is defined and __encryption | length > 0
        - found.node.encryption.flag is none or found.node.encryption.flag not in preserved.documents.cluster | default('')
