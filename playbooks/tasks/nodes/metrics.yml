---
- name: Expose metrics to Prometheus
  ansible.builtin.include_role:
    name: quorum.kubeadm.metrics
    rolespec_validate: false
  vars:
    metrics_networks: "{{ plan.metrics.networks }}"
    metrics_address: "{{ plan.metrics.addresses[inventory_hostname] | default('') }}"
