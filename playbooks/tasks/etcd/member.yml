---
- name: Start the etcd member on {{ member.host }}
  quorum.kubeadm._kubeadm_host:
    kubeadm_etcd:
      cluster_configuration: "{{ node.cluster_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      patches: "{{ node.patches }}"
      peers: "{{ member.peers }}"
      restored: "{{ plan.restore is not none and member.peers | length == 0 }}"
  when: inventory_hostname == member.host
