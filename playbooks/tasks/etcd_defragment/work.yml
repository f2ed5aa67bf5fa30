---
- name: Defragment the etcd member
  quorum.kubeadm.etcd_defragment:
    above: "{{ plan.words.etcd_defragment_above | default(omit) }}"
  when: node.runs_etcd
  register: __visit_defragmented
