---
# A node is Ready before its ingress controller serves, and the loss of a worker that gets no connections would prove nothing.
- name: Backends | Wait until as many nodes serve the forwarded ports as before the fault
  quorum.kubeadm.proxy_info:
    socket: /run/quorum-forwarder/admin.sock
    # HAProxy's word for all of them.
    backend: "-1"
  delegate_to: "{{ item }}"
  become: true
  loop: "{{ drill_proxies.keys() }}"
  register: __drill_forwarders
  until: __drill_forwarders.proxy.haproxy.backends | selectattr('up') | length >= __drill_backends[item] | default(0)
  retries: "{{ [drill_recovery | int, 30] | min if __drill_evicts else drill_recovery }}"
  delay: 1
  # Evicted pods need not return to their node.
  ignore_errors: "{{ __drill_evicts }}"
  vars:
    __drill_evicts: "{{ __drill_set.scene.pods.lasts | default(false) }}"

- name: Backends | Remember how many are up
  ansible.builtin.set_fact:
    __drill_backends: >-
      {{ dict(drill_proxies | zip(__drill_forwarders.results | map(attribute='proxy.haproxy.backends') | map('selectattr', 'up') | map('length'))) }}
