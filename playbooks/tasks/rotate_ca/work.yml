---
# One host makes the stage `rotation_stage`. Also called for a node that an earlier run has left out of service.
- name: Issue a client certificate for the worker's kubelet
  quorum.kubeadm._authority_keys:
    step: rotation
    node: "{{ node.name }}"
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[rotation.source].init_configuration }}"
  delegate_to: "{{ rotation.source }}"
  when: inventory_hostname in plan.order.workers and 'cluster' in rotation.names and rotation.step in ['issue', 'revive', 'catch_up']
  register: __visit_issued

- name: Write the CAs and certificates, and restart the components that use them
  quorum.kubeadm._rotation_stage:
    stage: "{{ rotation_stage }}"
    cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
    init_configuration: "{{ node.init_configuration }}"
    kubelet_client: "{{ __visit_issued.kubelet_client | default('') }}"
  when: inventory_hostname in rotation.hosts and rotation_stage != 'wait'
  register: __visit_rotated
