---
# A dedicated etcd host has no Node to drain: its member may stop while the others keep the quorum.
# `etcd_work` is the procedure's task file for such a host, if that is not `work`.
- name: Check that etcd tolerates the loss of the member
  quorum.kubeadm._visit:
    maintenance_gate:
      node: "{{ visit.name }}"
  delegate_to: "{{ plan.etcd.serving[inventory_hostname] }}"
  register: __visit_gate

- name: Move the etcd leadership to another member
  quorum.kubeadm.etcd_leader:
    away_from: "{{ visit.name }}"
  delegate_to: "{{ plan.etcd.serving[inventory_hostname] }}"
  register: __visit_leader

- name: Run the procedure's tasks on the etcd host
  ansible.builtin.include_tasks: "{{ etcd_work | default(work) }}"

- name: Wait until the member is ready with its current certificates
  quorum.kubeadm.static_pods:
    keep_quorum: true
    timeout: 300
  register: __visit_member_ready
