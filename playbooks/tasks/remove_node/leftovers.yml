---
# The machine keeps no secret of the cluster. It may have the only copy of a snapshot, a log or a file, so a control plane gets these first.
- name: Ask a control plane what it can keep
  quorum.kubeadm._node_removal:
    node_leftovers:
      step: offer
  delegate_to: "{{ plan.primary }}"
  register: __visit_offered

- name: Ask a dedicated etcd host that stays which snapshots it has
  quorum.kubeadm._node_removal:
    node_leftovers:
      step: offer
  delegate_to: "{{ plan.etcd_hosts | first | default(plan.primary) }}"
  when: plan.etcd_hosts | length > 0 and inventory_hostname in plan.order.etcd | default([])
  register: __visit_covered

- name: Pack the machine's snapshots, audit log and backups
  quorum.kubeadm._node_removal:
    node_leftovers:
      step: pack
      name: "{{ inventory_hostname }}"
      offer: "{{ __visit_offered.offer | combine({'snapshots': (__visit_covered.offer | default(__visit_offered.offer)).snapshots}) }}"
      audit_log: "{{ leaving.audit_log | default(omit) }}"
  register: __visit_packed

- name: Transfer them
  ansible.builtin.include_tasks: transfer.yml
  loop: "{{ range(__visit_packed.parts | default(0)) | list }}"
  loop_control:
    loop_var: __part

- name: Store them on the control plane
  quorum.kubeadm._node_removal:
    node_leftovers:
      step: accept
      name: "{{ inventory_hostname }}"
      checksum: "{{ __visit_packed.checksum }}"
  delegate_to: "{{ plan.primary }}"
  when: __visit_packed.parts > 0
  register: __visit_accepted

- name: Delete the cluster's secrets from the machine
  quorum.kubeadm._node_removal:
    node_leftovers:
      step: delete
      audit_log: "{{ leaving.audit_log | default(omit) }}"
  when: __visit_packed.parts == 0 or __visit_accepted.path is defined
  register: __visit_deleted
