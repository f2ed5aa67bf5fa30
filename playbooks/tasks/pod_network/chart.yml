---
- name: Install the pod network's chart
  ansible.builtin.import_tasks: ../charts/releases.yml
  vars:
    charts_stage: apply
    charts_parts: [pod_network]

- name: Wait until the nodes are Ready
  quorum.kubeadm.wait_for_cluster:
    nodes: "{{ plan.present }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
  when: plan.present | length > 0
