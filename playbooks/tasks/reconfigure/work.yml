---
# One node gets the settings that are described for it.
- name: Set the node's labels and taints
  # Before the kubelet's flags, which tell what was described until now.
  quorum.kubeadm.node_marks:
    node: "{{ visit.name }}"
    labels: "{{ change.labels }}"
    taints: "{{ change.taints }}"
    absent_taints: "{{ change.absent_taints }}"
    ours: "{{ node.marks }}"
  delegate_to: "{{ visit.serving }}"
  register: marked

- name: Back up the affected files for a rollback
  quorum.kubeadm.kubeadm_reconfigure:
    state: kept
    resumed: "{{ inventory_hostname in plan.todo }}"
    files: "{{ files | map(attribute='path') }}"
  register: kept

# Where a play ignores hosts that do not answer, a connection that broke would let files be replaced to which there is no way back.
- name: Require that they are kept
  ansible.builtin.assert:
    that:
      - marked is not unreachable
      - kept is not unreachable
    fail_msg: "A connection broke before the settings of {{ inventory_hostname }} were changed; run again."
    quiet: true

- name: Write the kubeadm patches
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_patches
    rolespec_validate: false
  vars:
    kubeadm_patches_files: "{{ node.patches }}"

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

# As above: the components would prove themselves with the old ones.
- name: Require that they are written
  ansible.builtin.assert:
    that: files | length == 0 or control_plane_files_written is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its files were written; run again."
    quiet: true

# Control planes are visited first, so whatever kubelet requests a certificate finds somebody who approves it.
- name: Set up approval of kubelet serving certificates
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubelet_certificates
    rolespec_validate: false
  when: node.control_plane and plan.kubelet_certificates.requested

- name: Apply the configuration to the node's components
  quorum.kubeadm.kubeadm_reconfigure:
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ node.init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    patches: "{{ node.patches }}"
    control_plane: "{{ node.control_plane }}"
    components: "{{ change.components }}"
    certificate: "{{ change.certificate }}"
    files: "{{ files | map(attribute='path') }}"
  register: reconfigured

# As above: the cluster would keep what has not proved itself.
- name: Require that they were seen to run with them
  ansible.builtin.assert:
    that: reconfigured is not unreachable
    fail_msg: "The connection to {{ inventory_hostname }} broke while its settings were changed; run again, which judges them."
    quiet: true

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
