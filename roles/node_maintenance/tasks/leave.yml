---
- name: Leave | Ask the node
  ansible.builtin.import_tasks: leave_ready.yml
  ignore_unreachable: true
  any_errors_fatal: false

- name: Leave | Wait for a host that is still starting
  ansible.builtin.include_tasks: leave_reconnect.yml
  when: __node_maintenance_leave_serves is unreachable

# It is ready, which a HAProxy sees within seconds. The module waits no longer than it does by itself, since there may be a HAProxy on every node.
- name: Leave | Enable the API server in HAProxy
  quorum.kubeadm.proxy_server:
    name: "{{ __node_maintenance_backend }}"
    socket: "{{ node_maintenance_proxy_sockets[item] | default(omit) }}"
    state: ready
    # Someone else's checks may be slow.
    patience: "{{ node_maintenance_timeout if item in node_maintenance_proxy_sockets else omit }}"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ node_maintenance_proxies }}"
  register: __node_maintenance_leave_proxied
  when: node_maintenance_control_plane

# node_serving has cleared the mark. The Node stays marked meanwhile, so that the run after a killed one waits for this too.
- name: Leave | Wait until the load balancer uses the API server
  quorum.kubeadm._visit:
    balancer_watch:
      state: used
      name: "{{ node_maintenance_node }}"
      address: "{{ node_maintenance_api_balancer.address }}"
      own_address: "{{ node_maintenance_api_balancer.watcher_address | default(omit) }}"
      host: "{{ node_maintenance_api_balancer.host }}"
      addresses: "{{ node_maintenance_api_balancer.addresses | default(omit) }}"
      port: "{{ node_maintenance_api_balancer.port | default(omit) }}"
      wait: "{{ node_maintenance_api_balancer.wait | default(omit) }}"
  delegate_to: "{{ node_maintenance_api_balancer.watcher | default(node_maintenance_serving) }}"
  register: __node_maintenance_leave_balanced
  when: node_maintenance_api_balancer | length > 0 and __node_maintenance_leave_serves is not unreachable

- name: Leave | Allow the node to hold the virtual IP
  quorum.kubeadm._proxy_traffic:
    address_handover:
      address: "{{ node_maintenance_address }}"
      state: present
  become: true
  register: __node_maintenance_leave_handed_over
  when: node_maintenance_address | length > 0

- name: Leave | Uncordon the node and wait for the evicted pods
  quorum.kubeadm.node_drain:
    node: "{{ node_maintenance_node }}"
    state: left
    run: "{{ node_maintenance_run }}"
    keep_mark: "{{ node_maintenance_forwarders | length > 0 }}"
    booted: "{{ __node_maintenance_leave_serves.booted | default(0) }}"
    timeout: "{{ node_maintenance_drain_timeout }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  register: __node_maintenance_leave_drained

# After its DaemonSets are ready: an ingress controller may pass its check before the pod network works.
- name: Leave | Return the node to the forwarded ports
  ansible.builtin.include_tasks: leave_forwarders.yml
  when: node_maintenance_forwarders | length > 0 and __node_maintenance_leave_drained is not unreachable

# Only now: a proxy that is unreachable must not keep the node cordoned.
- name: Leave | Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', '__node_maintenance_leave_')
    fail_msg: >-
      A connection was lost while the node was returned to service:
      {{ query('quorum.kubeadm._lost_connections', '__node_maintenance_leave_') | join('; ') }}
    quiet: true
