---
# Only for playbooks/tasks/drift/pod_network.yml.
- name: Compare the manifest with the edits in the cluster
  quorum.kubeadm.manifest_edits_info:
    definitions: "{{ lookup('quorum.kubeadm.manifest_documents', *manifests_sources) }}"
    stage: "{{ __edits_stage }}"
  register: __manifests_compared
