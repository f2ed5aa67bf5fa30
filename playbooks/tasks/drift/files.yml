---
# What kubeadm wrote on the nodes of a living cluster, beside what it would write now; plugin_utils/_drift/drift.py makes differences of it.
- name: Compare kubeadm's files with the inventory
  quorum.kubeadm.kubeadm_files:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    patches: "{{ plan.nodes[inventory_hostname].patches }}"
    files: "{{ plan.nodes[inventory_hostname].files }}"
    control_plane: "{{ plan.nodes[inventory_hostname].control_plane }}"
    shared: "{{ inventory_hostname == plan.primary }}"
  # What joins in this run has been written by it.
  when: inventory_hostname in plan.nodes and found.node is defined and found.node.state in ['control_plane', 'worker']
  register: kubeadm_files
