---
- name: Apply the manifests
  quorum.kubeadm.apply_manifests:
    definitions: "{{ lookup('quorum.kubeadm.manifest_documents', *manifests_sources) }}"
    kubeconfig: "{{ manifests_kubeconfig }}"
    timeout: "{{ manifests_timeout }}"
    edits: "{{ manifests_edits }}"
  register: __manifests_applied

- name: Wait for the workloads and the nodes
  quorum.kubeadm.wait_for_cluster:
    workloads: "{{ manifests_workloads or __manifests_applied.workloads }}"
    nodes: "{{ manifests_nodes }}"
    kubeconfig: "{{ manifests_kubeconfig }}"
    timeout: "{{ manifests_timeout }}"
