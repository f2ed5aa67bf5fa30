---
- name: Run the role for the pod network's manifests
  ansible.builtin.include_role:
    name: quorum.kubeadm.manifests
  vars:
    manifests_sources: "{{ plan.inputs.pod_network_manifests | quorum.kubeadm._with_login(cluster_pod_network_manifests | default('')) }}"
    manifests_workloads: "{{ plan.inputs.pod_network_workloads }}"
    manifests_nodes: "{{ plan.present }}"
    manifests_timeout: "{{ plan.inputs.pod_network_timeout }}"
    manifests_edits: "{{ 'overwrite' if plan.words.discard_settings | default(false, true) | bool else 'defer' if 'restore' in plan.words else 'keep' }}"
