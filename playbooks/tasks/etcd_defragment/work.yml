---
- name: Defragment the etcd member
  quorum.kubeadm.etcd_defragment:
    above: "{{ plan.words.etcd_defragment_above | default(omit) }}"
  when: plan.nodes[inventory_hostname].control_plane
  register: defragmented

# Where a play ignores hosts that do not answer, nothing else would say so.
- name: Require that it was seen to end
  ansible.builtin.assert:
    that: defragmented is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its etcd was defragmented; run again."
    quiet: true
