---
# A control plane shows the same by its static pods, which a new kubelet starts again.
- name: Test the node before the upgrade
  ansible.builtin.import_tasks: ../nodes/pod_before.yml
  vars:
    serving: "{{ visit.serving }}"
  when: (not node.control_plane and inventory_hostname in plan.upgrade.nodes) or plan.containerd.version not in ['', found.node.containerd.version]

- name: Run kubeadm upgrade
  quorum.kubeadm.kubeadm_upgrade:
    mode: "{{ plan.upgrade.nodes[inventory_hostname].mode }}"
    version: "{{ node.version }}"
    configuration: "{{ node.upgrade_configuration }}"
    certificate_validity: "{{ plan.kubeadm.cluster_configuration.certificateValidityPeriod | default('') }}"
    own_etcd: "{{ plan.upgrade.own_etcd }}"
    snapshot: "{{ hostvars[walk.visits.nodes | first]['__visit_snapshot'].where | default('') }}"
  # A node that is as it should be was only left out of service.
  when: inventory_hostname in plan.upgrade.nodes and plan.upgrade.nodes[inventory_hostname].mode != 'none'
  register: __visit_upgraded

- name: Update containerd
  ansible.builtin.import_tasks: ../nodes/containerd.yml

- name: Keep the control plane Ready while its kubelet is replaced
  ansible.builtin.import_tasks: heartbeats.yml
  when: node.control_plane and plan.backends | length > 1 and found.node.heartbeats.budget | default(0) > 0

- name: Install kubelet and kubectl
  ansible.builtin.include_tasks: ../nodes/kubernetes.yml
  vars:
    version_change: true
    kubernetes_prepared: true

- name: Test the upgraded node
  ansible.builtin.import_tasks: ../nodes/pod_after.yml
  vars:
    serving: "{{ visit.serving }}"
    patience: 300
  # Also on a node that an earlier run has upgraded and left out of service. Otherwise each repetition would break one more node.
  when: >-
    __visit_pod_before.runs | default(false)
    or (inventory_hostname not in plan.upgrade.nodes and plan.containerd.version in ['', found.node.containerd.version])

- name: Check that the node starts pods
  ansible.builtin.assert:
    that: not __visit_pod_after.problem | default('')
    fail_msg: "{{ __visit_pod_after.problem | default('') }}. See `journalctl -u kubelet -u containerd` there."
    quiet: true
