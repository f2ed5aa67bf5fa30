---
- name: Enter | Discard the results of an earlier attempt
  ansible.builtin.set_fact:
    __node_maintenance_enter_gate: {}
    __node_maintenance_enter_marked: {}
    __node_maintenance_enter_forwarded: {}
    __node_maintenance_enter_drained: {}
    __node_maintenance_enter_handed_over: {}
    __node_maintenance_enter_proxied: {}
    __node_maintenance_enter_recorded: {}
    __node_maintenance_enter_leader: {}
    __node_maintenance_enter_closed: {}
    __node_maintenance_enter_reported: {}
    __node_maintenance_enter_balanced: {}
    __node_maintenance_enter_reset: {}
    __node_maintenance_enter_still: {}

# The condition matters in a play that ignores unreachable hosts: see the lookup _lost_connections.
- name: Enter | Take the node out of service
  when: not query('quorum.kubeadm._lost_connections', '__node_maintenance_enter_')
  block:
    - name: Enter | Check that the cluster tolerates the loss of the node
      quorum.kubeadm._visit:
        maintenance_gate:
          node: "{{ node_maintenance_node }}"
          absent: "{{ node_maintenance_absent }}"
          timeout: "{{ node_maintenance_timeout }}"
      delegate_to: "{{ node_maintenance_serving }}"
      become: true
      register: __node_maintenance_enter_gate

    - name: Enter | Take the node out of the forwarded ports
      ansible.builtin.include_tasks: enter_forwarders.yml
      when: node_maintenance_forwarders | length > 0

    # Its own API server still serves: a control plane's kubelet speaks to that one, and without it nobody would learn that a pod is gone.
    - name: Enter | Mark the node as in maintenance, and drain it if required
      quorum.kubeadm.node_drain:
        node: "{{ node_maintenance_node }}"
        state: "{{ node_maintenance_drain | ternary('drained', 'entered') }}"
        run: "{{ node_maintenance_run }}"
        timeout: "{{ node_maintenance_drain_timeout }}"
        evict_unmanaged: "{{ node_maintenance_evict_unmanaged }}"
        fail_jobs: "{{ node_maintenance_fail_jobs }}"
        ignore_missing_images: "{{ node_maintenance_ignore_missing_images }}"
        ignore_admission: "{{ node_maintenance_ignore_admission }}"
        wave: "{{ node_maintenance_wave }}"
        job_timeout: "{{ node_maintenance_job_timeout }}"
        replace_first: "{{ node_maintenance_replace_first }}"
        fall_back: "{{ node_maintenance_fall_back }}"
        leave_balancers: "{{ node_maintenance_leave_balancers }}"
        interrupted: "{{ node_maintenance_interrupted }}"
      delegate_to: "{{ node_maintenance_serving }}"
      become: true
      register: __node_maintenance_enter_drained

    - name: Enter | Move the virtual IP to another host
      quorum.kubeadm._proxy_traffic:
        address_handover:
          address: "{{ node_maintenance_address }}"
          state: away
      become: true
      register: __node_maintenance_enter_handed_over
      when: node_maintenance_address | length > 0

    - name: Enter | Drain the API server in HAProxy
      quorum.kubeadm.proxy_server:
        name: "{{ __node_maintenance_backend }}"
        socket: "{{ node_maintenance_proxy_sockets[item] | default(omit) }}"
        state: draining
      delegate_to: "{{ item }}"
      become: true
      loop: "{{ node_maintenance_proxies }}"
      register: __node_maintenance_enter_proxied
      when: node_maintenance_control_plane

    # One for all proxies: there may be a HAProxy on every node.
    - name: Enter | Set the deadline for the remaining connections
      ansible.builtin.set_fact:
        __node_maintenance_deadline: "{{ now().timestamp() + node_maintenance_patience | float }}"
      when: node_maintenance_control_plane

    # Here it costs no time, since watches keep their connections until the deadline.
    - name: Enter | Record the API server's answers
      quorum.kubeadm._visit:
        api_server_answers: {}
      become: true
      when: node_maintenance_control_plane and node_maintenance_compare_answers
      register: __node_maintenance_enter_recorded

    - name: Enter | Move the etcd leadership to another member
      quorum.kubeadm.etcd_leader:
        away_from: "{{ node_maintenance_node }}"
        rather_not: "{{ node_maintenance_later }}"
      delegate_to: "{{ node_maintenance_serving }}"
      become: true
      when: node_maintenance_control_plane
      register: __node_maintenance_enter_leader

    - name: Enter | Close the remaining connections to the API server
      quorum.kubeadm.proxy_server:
        name: "{{ __node_maintenance_backend }}"
        socket: "{{ node_maintenance_proxy_sockets[item] | default(omit) }}"
        state: drained
        patience: "{{ [0, __node_maintenance_deadline - now().timestamp()] | max }}"
      delegate_to: "{{ item }}"
      become: true
      loop: >-
        {{ __node_maintenance_enter_proxied.results | default([]) | selectattr('remaining', 'defined') | selectattr('remaining') | map(attribute='item') }}
      register: __node_maintenance_enter_closed

    - name: Enter | Fail the load balancer's health check
      quorum.kubeadm._visit:
        balancer_mark:
          address: "{{ node_maintenance_api_balancer.address }}"
      become: true
      register: __node_maintenance_enter_reported
      when: node_maintenance_api_balancer | length > 0

    - name: Enter | Wait until the load balancer has left the API server
      quorum.kubeadm._visit:
        balancer_watch:
          state: left
          name: "{{ node_maintenance_node }}"
          address: "{{ node_maintenance_api_balancer.address }}"
          own_address: "{{ node_maintenance_api_balancer.watcher_address | default(omit) }}"
          host: "{{ node_maintenance_api_balancer.host }}"
          addresses: "{{ node_maintenance_api_balancer.addresses | default(omit) }}"
          port: "{{ node_maintenance_api_balancer.port | default(omit) }}"
          since: "{{ __node_maintenance_enter_reported.since }}"
          wait: "{{ node_maintenance_api_balancer.wait | default(omit) }}"
          observed: "{{ node_maintenance_api_balancer.observed | default(omit) }}"
      delegate_to: "{{ node_maintenance_api_balancer.watcher | default(node_maintenance_serving) }}"
      register: __node_maintenance_enter_balanced
      when: node_maintenance_api_balancer | length > 0

    - name: Enter | Close the connections that the load balancer has left open
      quorum.kubeadm._visit:
        balancer_mark:
          address: "{{ node_maintenance_api_balancer.address }}"
          close: true
      become: true
      register: __node_maintenance_enter_reset
      when: node_maintenance_api_balancer | length > 0

    # Pods may have taken minutes to leave. Should another control plane have gone meanwhile, etcd would lose its quorum with this one.
    - name: Enter | Check again that the cluster tolerates the loss of the node
      quorum.kubeadm._visit:
        maintenance_gate:
          node: "{{ node_maintenance_node }}"
          absent: "{{ node_maintenance_absent }}"
          timeout: "{{ node_maintenance_timeout }}"
      delegate_to: "{{ node_maintenance_serving }}"
      become: true
      when: node_maintenance_control_plane
      register: __node_maintenance_enter_still

- name: Enter | Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', '__node_maintenance_enter_')
    fail_msg: >-
      A connection was lost while the node was taken out of service, so the remaining tasks were skipped:
      {{ query('quorum.kubeadm._lost_connections', '__node_maintenance_enter_') | join('; ') }}
    quiet: true
