---
- name: Erase the old values from etcd's files
  quorum.kubeadm._etcd_old_values:
    state: erased
    layout: "{{ plan.encryption.described }}"
    prefix: "{{ hostvars[plan.primary].__stored.prefix }}"
    moment: "{{ hostvars[plan.primary].__visit_noted.moment | default([]) }}"
  # Without a rewrite, the node only returns to service.
  when: inventory_hostname not in walk.visits.workers and plan.encryption.encrypts and __rewrites
  register: __visit_erased
