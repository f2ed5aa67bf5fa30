---
- name: Install the pod network's chart
  ansible.builtin.import_tasks: ../charts/releases.yml
  vars:
    charts_stage: apply
    charts_parts: [pod_network]

# Also if the release is unchanged: an earlier run may have been killed during its rollout.
- name: Wait for the pod network and the nodes
  quorum.kubeadm.wait_for_cluster:
    workloads: [{kind: DaemonSet, namespace: "{{ plan.charts.pod_network.namespace }}", name: "{{ plan.charts.daemon_set }}"}]
    nodes: "{{ plan.present }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
