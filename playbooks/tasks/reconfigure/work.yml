---
# One node gets the settings that are described for it.
- name: Check that the node still has room for its reservations
  quorum.kubeadm._drain_info:
    node_room:
      node: "{{ visit.name }}"
      needed: "{{ plan.reconfigure.room[inventory_hostname] }}"
  delegate_to: "{{ visit.serving }}"
  when: inventory_hostname in plan.reconfigure.room
  register: __visit_room

- name: Set the node's labels and taints
  # Before the kubelet's flags, which tell what was described until now.
  quorum.kubeadm.node_marks:
    node: "{{ visit.name }}"
    labels: "{{ change.labels }}"
    taints: "{{ change.taints }}"
    absent_taints: "{{ change.absent_taints }}"
    ours: "{{ node.marks }}"
  delegate_to: "{{ visit.serving }}"
  when: >-
    (node.marks + change.labels | list + change.absent_taints) | length > 0
    or living.cluster.nodes | selectattr('name', 'eq', visit.name) | selectattr('annotations', 'contains', 'quorum.kubeadm/marks') | length > 0
  register: __visit_marked

- name: Back up the affected files for a rollback
  quorum.kubeadm._kubeadm_host:
    kubeadm_reconfigure:
      state: kept
      resumed: "{{ inventory_hostname in plan.todo }}"
      files: "{{ file_paths }}"
      forget_answers: "{{ plan.words.ignore_changed_answers | default(false, true) | bool }}"
  register: __visit_kept

# After a killed run, the node may have the harmful settings already.
- name: Test the node before its kubelet changes
  ansible.builtin.import_tasks: ../nodes/pod_before.yml
  vars:
    serving: "{{ visit.serving }}"
  when: "'kubelet' in change.components and not __visit_kept.unjudged"

- name: Write the kubeadm patches
  ansible.builtin.import_tasks: ../nodes/patches.yml

# Before any API server restarts: its kubelet then needs up to a minute to watch ConfigMaps again, and gives a new pod the old settings meanwhile.
- name: Apply the kube-proxy configuration
  ansible.builtin.include_tasks: upload.yml
  vars:
    parts: [kube-proxy]
  when: inventory_hostname in walk.visits.control_planes[:1] and 'kube-proxy' in changes.shared

- name: Write the control plane files
  ansible.builtin.include_role:
    name: quorum.kubeadm.control_plane_files
    rolespec_validate: false
  vars:
    control_plane_files_list: "{{ files }}"
  when: files | length > 0

- name: Give the control plane its encryption keys
  ansible.builtin.include_tasks: ../nodes/encryption.yml
  vars:
    layout: "{{ node.encryption }}"
  when: node.encryption | length > 0

# Control planes are visited first, so whatever kubelet requests a certificate finds somebody who approves it.
- name: Set up approval of kubelet serving certificates
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubelet_certificates
    rolespec_validate: false
  when: node.control_plane and plan.kubelet_certificates.requested and found.node.kubelet_serving.approver != 'active'

- name: Apply the configuration to the node's components
  quorum.kubeadm._kubeadm_host:
    kubeadm_reconfigure:
      state: "{{ tests_with_pod | ternary('tried', 'present') }}"
      cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      init_configuration: "{{ node.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
      patches: "{{ node.patches }}"
      control_plane: "{{ node.control_plane }}"
      components: "{{ change.components }}"
      certificate: "{{ change.certificate }}"
      # The other control planes get the same settings.
      canary: "{{ inventory_hostname in walk.visits.control_planes[:1] }}"
      files: "{{ file_paths }}"
      node_loss_budget: "{{ plan.inputs.node_loss_budget | default(0, true) }}"
      # Nothing restarts after this, so the return to service need not compare again.
      forget_answers: true
  register: __visit_reconfigured

- name: Test the node with its kubelet's new settings
  ansible.builtin.import_tasks: ../nodes/pod_after.yml
  vars:
    serving: "{{ visit.serving }}"
  when: tests_with_pod

- name: Keep the new settings, or take them back
  quorum.kubeadm._kubeadm_host:
    kubeadm_reconfigure:
      state: concluded
      harm: "{{ __visit_pod_after.problem }}"
  when: tests_with_pod
  register: __visit_concluded

# The last reconciler has emptied them, and the workers' visits can take hours.
- name: Write the Endpoints of the Service kubernetes
  quorum.kubeadm._dns_and_api:
    api: endpoint
    addresses: "{{ dns_and_api.addresses }}"
    port: "{{ dns_and_api.port }}"
  vars:
    dns_and_api: "{{ plan | quorum.kubeadm._dns_and_api_work(living.cluster, 'switch') }}"
  when: plan.inputs.pods_use_endpoint and inventory_hostname in walk.visits.control_planes[-1:]
  register: __visit_api_service

# Not before: a node that joins follows it.
- name: Update the cluster's ConfigMaps
  ansible.builtin.include_tasks: upload.yml
  vars:
    parts: "{{ changes.shared | difference(['kube-proxy']) }}"
  when: inventory_hostname in walk.visits.control_planes[:1]

- name: Remove unused encryption keys
  ansible.builtin.file:
    path: "{{ item }}"
    state: absent
  loop: "{{ node.control_plane | ternary(plan.encryption.unused, []) }}"
  register: __visit_keys_removed
