---
- name: Restore how pods reach DNS and the API
  quorum.kubeadm._dns_and_api:
    dns: "{{ step.dns | default(omit) }}"
    api: "{{ step.api | default(omit) }}"
    addresses: "{{ step.addresses | default(omit) }}"
    port: "{{ step.port | default(omit) }}"
    exempt: true
    timeout: "{{ plan.inputs.pod_network_timeout }}"
