---
- name: Create or read the new keys
  quorum.kubeadm._authority_keys:
    step: rotation
    names: "{{ (rotation.record is none) | ternary(rotation.names, []) }}"
    revert: "{{ rotation.reverted }}"
    at_once: "{{ rotation.step == 'revive' }}"
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[rotation.source].init_configuration }}"
  delegate_to: "{{ rotation.source }}"
  run_once: true
  register: __rotation_keys
  when: rotation.step != 'catch_up'

- name: Store the rotation's record and the new signing keys
  quorum.kubeadm._rotation_stage:
    record: "{{ rotation.missed[inventory_hostname] | default(__rotation_keys.record) }}"
    pairs: "{{ __rotation_keys.pairs | default({}) | dict2items | selectattr('key', 'in', __signs) | items2dict }}"
  vars:
    __signs: "{{ ['etcd'] if inventory_hostname in plan.etcd_hosts else plan.nodes[inventory_hostname].control_plane | ternary(rotation.names, []) }}"
  when: inventory_hostname in rotation.hosts
