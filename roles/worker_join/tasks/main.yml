---
- name: Join the worker
  quorum.kubeadm.kubeadm_join:
    credentials: "{{ worker_join_credentials }}"
    node_name: "{{ worker_join_node_name }}"
    node_addresses: "{{ worker_join_node_addresses }}"
    kubelet_extra_args: "{{ worker_join_kubelet_extra_args }}"
    ignore_preflight_errors: "{{ worker_join_ignore_preflight_errors }}"
    cri_socket: "{{ worker_join_cri_socket }}"
    timeouts: "{{ worker_join_timeouts }}"
    configuration: "{{ worker_join_configuration }}"
    reset: "{{ worker_join_reset }}"
  register: worker_join_result
