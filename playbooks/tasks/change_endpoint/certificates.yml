---
# One host does it for all, so that a failure keeps the change from the others.
- name: Add the new names to the API servers' certificates, one at a time
  quorum.kubeadm._endpoint_change:
    api_server_certificate:
      cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      init_configuration: "{{ plan.nodes[item].init_configuration }}"
      present: "{{ change.hosts[item].added_names }}"
  delegate_to: "{{ item }}"
  loop: "{{ change.stages.certificates }}"
  loop_control:
    break_when: __names_added is failed or __names_added is unreachable
  register: __names_added
  when: inventory_hostname == change.stages.certificates | first
