---
- name: Update the etcd member to the release that the next etcd requires
  quorum.kubeadm.etcd_upgrade:
    image: "{{ plan.upgrade.etcd.images[inventory_hostname] }}"
  register: __visit_etcd
