---
- name: Leave | Set one deadline for all proxies
  ansible.builtin.set_fact:
    __node_maintenance_deadline: "{{ now().timestamp() + node_maintenance_timeout | float }}"

- name: Leave | Enable the node's forwarded ports, and wait until they are served
  quorum.kubeadm._proxy_traffic:
    forwarded_node:
      name: "{{ node_maintenance_node }}"
      state: ready
      served: "{{ (__node_maintenance_enter_forwarded.results | default([]) | selectattr('item', 'eq', item) | list + [{}])[0].serving | default({}) }}"
      patience: "{{ [0, __node_maintenance_deadline | float - now().timestamp()] | max }}"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ node_maintenance_forwarders }}"
  register: __node_maintenance_leave_forwarded

# While a proxy may still have the node drained, the mark makes the next run put it back.
- name: Leave | Remove the node's maintenance mark
  quorum.kubeadm.node_drain:
    node: "{{ node_maintenance_node }}"
    state: left
    run: "{{ node_maintenance_run }}"
  delegate_to: "{{ node_maintenance_serving }}"
  become: true
  when: __node_maintenance_leave_forwarded is not unreachable
  register: __node_maintenance_leave_unmarked
