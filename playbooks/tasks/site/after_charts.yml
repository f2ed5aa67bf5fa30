---
- name: Wait for a cloud controller manager among the charts
  ansible.builtin.import_tasks: cloud_controller.yml
  vars:
    __site_after_charts: true

- name: Wait for CoreDNS
  quorum.kubeadm._addons:
    wait_for_addons:
      nodes: "{{ plan.awaited }}"
      new_nodes: true
      needs_dns: true
      timeout: "{{ plan.inputs.pod_network_timeout }}"
  when: __site_addons.dns_unscheduled | default(false)
  delegate_to: "{{ plan.primary }}"
  run_once: true
