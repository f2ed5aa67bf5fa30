---
# A dry run of apply.yml, before anything changes.
- name: Check that pods will still reach DNS and the API
  quorum.kubeadm._dns_and_api:
    dns: "{{ dns_and_api.dns | default(omit) }}"
    api: "{{ dns_and_api.api | default(omit) }}"
    addresses: "{{ dns_and_api.addresses | default(omit) }}"
    port: "{{ dns_and_api.port | default(omit) }}"
    evictions: "{{ dns_and_api.evictions | default(omit) }}"
    ping_budgets: "{{ dns_and_api.ping_budgets | default(omit) }}"
    check_policies: true
  check_mode: true
  changed_when: false
  delegate_to: "{{ plan.primary }}"
  run_once: true
  when: dns_and_api | length > 0
