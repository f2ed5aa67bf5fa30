---
# `__edits_stage` is the stage of manifest_edits_info.
- name: Look for edits of the pod network
  ansible.builtin.include_tasks: pod_network_edits.yml
  when:
    - inventory_hostname == plan.primary and plan.inputs.pod_network in ['calico', 'manifests']
    - living.cluster.reachable | default(false)
