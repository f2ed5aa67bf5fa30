---
# New machines have the names of machines that are gone, or a join was cut short: first the cluster forgets what was there.
# A kubelet goes on by itself, and its node can become Ready at any moment, in whose place kubeadm lets nobody join.
- name: Stop the kubelet of an interrupted join
  ansible.builtin.systemd_service:
    name: kubelet.service
    state: stopped
  when: inventory_hostname in plan.joining and found.node.state == 'half_joined'

- name: Delete stale Node objects
  quorum.kubeadm._node_object:
    lost_node:
      name: "{{ item.name }}"
      address: "{{ item.address }}"
  loop: "{{ plan.stale_nodes }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true

- name: Remove stale etcd members
  quorum.kubeadm.etcd_member:
    state: absent
    name: "{{ item.name }}"
    address: "{{ item.address }}"
  loop: "{{ plan.stale_members }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
