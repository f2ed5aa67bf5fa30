---
# `dns_and_api` is the result of the filter _dns_and_api_work.
- name: Set how pods reach DNS and the API
  quorum.kubeadm._dns_and_api:
    dns: "{{ dns_and_api.dns | default(omit) }}"
    wait: "{{ dns_and_api.wait | default(omit) }}"
    api: "{{ dns_and_api.api | default(omit) }}"
    addresses: "{{ dns_and_api.addresses | default(omit) }}"
    port: "{{ dns_and_api.port | default(omit) }}"
    evictions: "{{ dns_and_api.evictions | default(omit) }}"
    ping_budgets: "{{ dns_and_api.ping_budgets | default(omit) }}"
    wait_for_agents: "{{ dns_and_api.wait_for_agents | default(omit) }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
  delegate_to: "{{ plan.primary }}"
  register: __visit_dns_and_api
