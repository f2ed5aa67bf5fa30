---
- name: Enter | Check that the cluster tolerates the loss of the node
  quorum.kubeadm.maintenance_gate:
    node: "{{ node_maintenance_node }}"
    absent: "{{ node_maintenance_absent }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  register: __node_maintenance_gate

# Where a play ignores hosts that do not answer, nothing else would stop it here.
- name: Enter | Stop where nobody could be asked
  ansible.builtin.assert:
    that: __node_maintenance_gate is not unreachable
    fail_msg: "{{ node_maintenance_serving }} does not answer: {{ __node_maintenance_gate.msg | default('') }}"
    quiet: true

# Its own API server still serves: a control plane's kubelet speaks to that one, and without it nobody would learn that a pod is gone.
- name: Enter | Mark the node as in maintenance, and drain it if required
  quorum.kubeadm.node_drain:
    node: "{{ node_maintenance_node }}"
    state: "{{ node_maintenance_drain | ternary('drained', 'entered') }}"
    run: "{{ node_maintenance_run }}"
    timeout: "{{ node_maintenance_drain_timeout }}"
    evict_unmanaged: "{{ node_maintenance_evict_unmanaged }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  register: __node_maintenance_drained

- name: Enter | Move the virtual IP to another host
  quorum.kubeadm.address_handover:
    address: "{{ node_maintenance_address }}"
    state: away
  become: true
  register: __node_maintenance_handed_over
  when: node_maintenance_address | length > 0

- name: Enter | Drain the API server in HAProxy
  quorum.kubeadm.proxy_server:
    name: "{{ __node_maintenance_backend }}"
    state: drained
    patience: "{{ node_maintenance_patience }}"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ node_maintenance_proxies }}"
  register: __node_maintenance_proxied
  when: node_maintenance_control_plane

- name: Enter | Move the etcd leadership to another member
  quorum.kubeadm.etcd_leader:
    away_from: "{{ node_maintenance_node }}"
    rather_not: "{{ node_maintenance_later }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  when: node_maintenance_control_plane
  register: __node_maintenance_leader

# Pods may have taken minutes to leave. Should another control plane have gone meanwhile, etcd would lose its quorum with this one.
- name: Enter | Check again that the cluster tolerates the loss of the node
  quorum.kubeadm.maintenance_gate:
    node: "{{ node_maintenance_node }}"
    absent: "{{ node_maintenance_absent }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  when: node_maintenance_control_plane
  register: __node_maintenance_still

- name: Enter | Stop where a host was lost
  ansible.builtin.assert:
    that:
      - __node_maintenance_drained is not unreachable
      - __node_maintenance_handed_over is not unreachable
      - __node_maintenance_proxied is not unreachable
      - __node_maintenance_leader is not unreachable
      - __node_maintenance_still is not unreachable
    fail_msg: A host did not answer while the node was taken out of service, so it is not worked on; what was unreachable stands above.
    quiet: true
