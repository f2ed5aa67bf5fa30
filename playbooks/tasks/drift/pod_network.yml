---
# `__edits_stage` is the stage of manifest_edits_info.
- name: Look for edits of the pod network
  ansible.builtin.include_tasks:
    file: ../pod_network/{{ (plan.inputs.pod_network == 'calico') | ternary('calico', 'manifests') }}.yml
  vars:
    __pod_network_tasks: edits
  when:
    - inventory_hostname == plan.primary and plan.inputs.pod_network in ['calico', 'manifests']
    - living.cluster.reachable | default(false)
