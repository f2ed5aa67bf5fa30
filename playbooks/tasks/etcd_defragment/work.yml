---
- name: Defragment the etcd member
  quorum.kubeadm.etcd_defragment:
    above: "{{ plan.words.etcd_defragment_above | default(omit) }}"
  when: plan.nodes[inventory_hostname].control_plane
  register: __visit_defragmented
