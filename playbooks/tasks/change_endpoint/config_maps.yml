---
- name: Point the Service kubernetes at the new endpoint
  ansible.builtin.import_tasks: ../dns_and_api/apply.yml
  vars:
    dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'move_api') }}"
  when: dns_and_api | length > 0

- name: Update kube-proxy and cluster-info
  quorum.kubeadm._config_maps:
    endpoint_config_maps:
      server: "{{ change.server }}"
      change: "{{ change.id }}"

- name: Update kubeadm-config
  quorum.kubeadm._config_maps:
    kubeadm_config_maps:
      cluster: "{{ change.documents.beside_old }}"
