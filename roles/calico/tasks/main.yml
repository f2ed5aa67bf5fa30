---
# Calico has no way back, so the default must not replace a later release.
- name: Read the cluster's release of Calico
  quorum.kubeadm._addons:
    calico_info:
      kubeconfig: "{{ calico_kubeconfig }}"
      timeout: "{{ calico_timeout }}"
  register: __calico_image
  when: calico_version | length == 0 and calico_manifest | length == 0

- name: Apply Calico's manifest
  quorum.kubeadm.apply_manifests:
    definitions: "{{ __calico_definitions }}"
    kubeconfig: "{{ calico_kubeconfig }}"
    timeout: "{{ calico_timeout }}"
    edits: "{{ calico_edits }}"
  register: calico_result

- name: Wait for Calico and the nodes
  quorum.kubeadm.wait_for_cluster:
    # A node is Ready as soon as the CNI configuration lies on it, also while calico-node crashes.
    workloads: "{{ calico_result.workloads }}"
    nodes: "{{ calico_nodes }}"
    kubeconfig: "{{ calico_kubeconfig }}"
    timeout: "{{ calico_timeout }}"
  when: calico_wait | bool
