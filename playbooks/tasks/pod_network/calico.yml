---
# ../drift/pod_network_edits.yml renders the same manifest.
- name: Run the role for Calico
  ansible.builtin.include_role:
    name: quorum.kubeadm.calico
  vars:
    calico_version: "{{ plan.calico_version }}"
    calico_manifest: "{{ plan.calico_manifest | quorum.kubeadm._with_login(cluster_calico_manifest | default('')) }}"
    calico_installed: "{{ plan.calico_installed }}"
    calico_pod_subnets: "{{ plan.inputs.pod_subnets }}"
    calico_encapsulation: "{{ plan.inputs.calico_encapsulation }}"
    calico_backend: "{{ plan.inputs.calico_backend }}"
    calico_image_registry: "{{ plan.inputs.calico_image_registry }}"
    calico_mtu: "{{ plan.inputs.calico_mtu or 0 }}"
    calico_wait: false
    calico_timeout: "{{ plan.inputs.pod_network_timeout }}"
    calico_edits: "{{ 'overwrite' if plan.words.discard_settings | default(false, true) | bool else 'defer' if 'restore' in plan.words else 'keep' }}"

# Not in the manifest, because reconfigure changes them; and before the wait, because pods that are not ready yet are replaced all at once.
- name: Set the ping timeouts of calico-node
  quorum.kubeadm._dns_and_api:
    ping_budgets: "{{ __pings.ping_budgets }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
  vars:
    __pings: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster | default({}, true), 'build_calico') }}"
  when: __pings.ping_budgets is defined and not ansible_check_mode
  register: __site_calico_pings

- name: Wait for Calico and the nodes
  quorum.kubeadm.wait_for_cluster:
    workloads: "{{ calico_result.workloads }}"
    nodes: "{{ plan.present }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
