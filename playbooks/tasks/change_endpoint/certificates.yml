---
- name: Add the new names to the API server's certificate
  quorum.kubeadm.api_server_certificate:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    present: "{{ own.added_names }}"
  throttle: 1
