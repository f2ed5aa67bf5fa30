---
- name: Find the kubeconfig files that depend on the old CAs and keys
  quorum.kubeadm._rotation_stage:
  when: inventory_hostname in plan.visits
  register: __rotation_host

- name: Find the pods and objects that depend on the old CAs and keys
  quorum.kubeadm.authority_dependents:
    old: "{{ __record.old }}"
    new: "{{ __record.new }}"
    # The last control plane; in a run for workers alone, the first of these.
    since: "{{ [__of_control_planes, (__times | select | sort)[:1], ''] | flatten | max }}"
    node_since: "{{ dict(__nodes | map('extract', plan.nodes, 'name') | zip(__times)) }}"
    absent_nodes: "{{ rotation.other_nodes }}"
  vars:
    __record: "{{ rotation.record or rotation.missed.values() | first | default(__rotation_keys.record) }}"
    __nodes: "{{ (plan.order.control_planes + plan.order.workers) | select('in', ansible_play_hosts) }}"
    __times: "{{ __nodes | map('extract', hostvars, ['__rotation_host', 'since']) }}"
    __of_control_planes: "{{ plan.order.control_planes | select('in', ansible_play_hosts) | map('extract', hostvars, ['__rotation_host', 'since']) }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: __rotation_dependents
