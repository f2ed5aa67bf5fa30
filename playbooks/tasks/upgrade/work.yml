---
- name: Run kubeadm upgrade
  quorum.kubeadm.kubeadm_upgrade:
    mode: "{{ plan.upgrade.nodes[inventory_hostname].mode }}"
    version: "{{ node.version }}"
    configuration: "{{ node.upgrade_configuration }}"
    own_etcd: "{{ plan.upgrade.own_etcd }}"
    snapshot: "{{ hostvars[walk.visits.nodes | first].snapshot.where | default('') }}"
  # A node that is as it should be was only left out of service.
  when: inventory_hostname in plan.upgrade.nodes
  register: upgraded

# Where a play ignores hosts that do not answer, a connection that broke would let the kubelet be changed all the same.
- name: Require that kubeadm has come to its end
  ansible.builtin.assert:
    that: upgraded is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while kubeadm was at work; run again, which waits for its end."
    quiet: true

- name: Update containerd
  ansible.builtin.import_tasks: ../nodes/containerd.yml

- name: Install kubelet and kubectl
  ansible.builtin.include_tasks: ../nodes/kubernetes.yml
  vars:
    version_change: true
