---
- name: Restart the pods of kube-proxy that are older than its ConfigMap
  quorum.kubeadm._kubeadm_phases:
    kubeadm_upload:
      timeout: "{{ plan.inputs.pod_network_timeout }}"

- name: Restart the other DaemonSets that read that ConfigMap
  quorum.kubeadm._config_maps:
    endpoint_config_maps:
      server: "{{ change.server }}"
      change: "{{ change.id }}"
      daemon_sets: "{{ change.daemon_sets }}"
  when: change.daemon_sets | length > 0

- name: Give the pod network the new endpoint
  ansible.builtin.import_tasks: ../pod_network/chart.yml
  when: change.pod_network_follows
