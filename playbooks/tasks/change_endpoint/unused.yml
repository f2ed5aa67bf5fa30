---
- name: Check that no kubelet or pod is connected to the old endpoint
  quorum.kubeadm._endpoint_change:
    old_endpoint:
      state: unused
      peers: "{{ own.old_peers }}"
