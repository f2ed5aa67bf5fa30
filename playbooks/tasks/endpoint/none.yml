---
- name: Report that the cluster has no endpoint
  ansible.builtin.debug:
    msg: cluster_endpoint_type is none, so clients depend on the one control plane. quorum.kubeadm.change_endpoint gives the cluster an endpoint.
  run_once: true
