---
# Calico has no way back, so the default must not replace a later release.
- name: Read the cluster's release of Calico
  quorum.kubeadm.calico_info:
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
  register: __calico_applied

# Only for site. Not in the manifest, because reconfigure changes them; and before the wait, because pods that are not ready yet are replaced all at once.
- name: Set the ping timeouts of calico-node
  quorum.kubeadm.dns_and_api:
    ping_budgets: "{{ __calico_pings.ping_budgets }}"
    timeout: "{{ calico_timeout }}"
  when: __calico_pings.ping_budgets is defined and not ansible_check_mode
  register: __calico_pings_set

- name: Wait for Calico and the nodes
  quorum.kubeadm.wait_for_cluster:
    # A node is Ready as soon as the CNI configuration lies on it, also while calico-node crashes.
    workloads: "{{ __calico_applied.workloads }}"
    nodes: "{{ calico_nodes }}"
    kubeconfig: "{{ calico_kubeconfig }}"
    timeout: "{{ calico_timeout }}"
