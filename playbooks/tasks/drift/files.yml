---
# What kubeadm wrote on the nodes of a living cluster, beside what it would write now; plugin_utils/_drift/drift.py makes differences of it.
- name: Compare kubeadm's files with the inventory
  quorum.kubeadm._kubeadm_files:
    cluster_configuration: "{{ __drift_node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
    init_configuration: "{{ __drift_node.init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    patches: "{{ __drift_node.patches }}"
    files: "{{ __drift_node.files }}"
    control_plane: "{{ __drift_node.control_plane }}"
    etcd_only: "{{ inventory_hostname in plan.etcd_hosts }}"
    shared: "{{ inventory_hostname == plan.primary }}"
    addon_edits: "{{ inventory_hostname == plan.primary }}"
  vars:
    # Not `node`: a variable that an importing playbook has registered would take precedence.
    __drift_node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  # What joins in this run has been written by it.
  when:
    - found.node is defined
    - >-
      (inventory_hostname in plan.nodes and found.node.state in ['control_plane', 'worker'])
      or (inventory_hostname in plan.etcd_hosts and found.node.etcd.address is not none)
  register: kubeadm_files
