---
- name: Run the role for Calico
  ansible.builtin.include_role:
    name: quorum.kubeadm.calico
    tasks_from: "{{ __pod_network_tasks | default('main') }}"
  vars:
    calico_version: "{{ plan.calico_version }}"
    calico_manifest: "{{ plan.calico_manifest | quorum.kubeadm.with_login(cluster_calico_manifest | default('')) }}"
    calico_installed: "{{ plan.calico_installed }}"
    calico_pod_subnets: "{{ plan.inputs.pod_subnets }}"
    calico_encapsulation: "{{ plan.inputs.calico_encapsulation }}"
    calico_backend: "{{ plan.inputs.calico_backend }}"
    calico_image_registry: "{{ plan.inputs.calico_image_registry }}"
    calico_nodes: "{{ plan.present }}"
    calico_timeout: "{{ plan.inputs.pod_network_timeout }}"
    __calico_pings: "{{ plan | quorum.kubeadm.dns_and_api_work(living.cluster | default({}, true), 'build_calico') }}"
    calico_edits: "{{ 'overwrite' if plan.words.discard_settings | default(false, true) | bool else 'defer' if 'restore' in plan.words else 'keep' }}"
