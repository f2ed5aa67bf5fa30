---
- name: Find the nodes that serve the forwarded ports
  quorum.kubeadm._proxy_traffic:
    forwarded_node: {}
  vars:
    __forwarders: "{{ ansible_play_batch | map('extract', plan.visits) | map(attribute='forwarders', default=[]) | flatten }}"
  delegate_to: "{{ __forwarders | first | default(inventory_hostname) }}"
  become: true
  run_once: true
  when: plan.forwarding is defined and __forwarders | length > 0
  register: __wave_forwarded
  # Then such nodes go one at a time, and the visit reports the cause.
  failed_when: false

- name: Choose the next wave
  quorum.kubeadm._waves:
    step: next
    hosts: "{{ ansible_play_batch }}"
    drain: "{{ plan.drains and not visit_keeps_pods | default(false) }}"
    serving: "{{ __wave_forwarded.serving | default(omit) }}"
  delegate_to: "{{ plan.visits[inventory_hostname].serving }}"
  become: true
  run_once: true
  register: __wave

- name: Work on the wave
  ansible.builtin.include_tasks: "{{ __wave_tasks }}"
  vars:
    wave_hosts: "{{ __wave.hosts }}"
    wave_nodes: "{{ __wave.nodes }}"
  when: inventory_hostname in __wave.hosts

# A host that has left the play would not run them.
- name: Run the handlers that the work has notified
  ansible.builtin.meta: flush_handlers

- name: End the play after a failure or a stop
  ansible.builtin.meta: end_play
  when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length > 0

- name: End the play for the hosts of the wave
  ansible.builtin.meta: end_host
  when: inventory_hostname in __wave.hosts
