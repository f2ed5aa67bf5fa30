---
- name: Join the control plane
  quorum.kubeadm.kubeadm_join:
    control_plane: true
    credentials: "{{ control_plane_join_credentials }}"
    advertise_address: "{{ control_plane_join_advertise_address }}"
    bind_port: "{{ control_plane_join_bind_port }}"
    node_name: "{{ control_plane_join_node_name }}"
    node_addresses: "{{ control_plane_join_node_addresses }}"
    kubelet_extra_args: "{{ control_plane_join_kubelet_extra_args }}"
    ignore_preflight_errors: "{{ control_plane_join_ignore_preflight_errors }}"
    cri_socket: "{{ control_plane_join_cri_socket }}"
    timeouts: "{{ control_plane_join_timeouts }}"
    configuration: "{{ control_plane_join_configuration }}"
    ready_timeout: "{{ control_plane_join_ready_timeout }}"
    reset: "{{ control_plane_join_reset }}"
    kubeconfig: "{{ control_plane_join_root_kubeconfig | ternary('/root/.kube/config', omit) }}"
  # etcd takes in one member at a time, and refuses another only after it has written the wish down: after its next restart it would dial all of
  # those for ever, at a fifth of a processor (3.7.0: applyConfChange adds a peer for an entry that it replays, also one that it had refused).
  throttle: 1
  register: control_plane_join_result
