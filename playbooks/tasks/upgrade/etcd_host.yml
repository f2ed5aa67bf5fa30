---
# kubeadm upgrades no external etcd, so its phases write the files again. The kubelet comes last: by its version the next run knows that the host is done.
- name: Renew the member's certificates
  quorum.kubeadm.kubeadm_certificates:
    renew: all
    cluster_configuration: "{{ node.cluster_configuration }}"
  when: inventory_hostname in plan.upgrade.nodes and plan.upgrade.nodes[inventory_hostname].mode != 'none'
  register: __visit_renewed

- name: Write the files of the new version
  ansible.builtin.include_tasks: ../reconfigure/etcd_host.yml
  vars:
    components: ["{{ component }}"]
  # Apart, so that a kubelet that fails does not take back an etcd whose data have the new format.
  # Like kubeadm, a rollback does not downgrade etcd.
  loop: "{{ ['kubelet'] if procedure == 'rollback' else ['etcd', 'kubelet'] }}"
  loop_control:
    loop_var: component
  # In check mode the new kubeadm is not there.
  when: inventory_hostname in plan.upgrade.nodes and plan.upgrade.nodes[inventory_hostname].mode != 'none' and not ansible_check_mode

- name: Update containerd
  ansible.builtin.import_tasks: ../nodes/containerd.yml

- name: Install kubelet and kubectl
  ansible.builtin.include_tasks: ../nodes/kubernetes.yml
  vars:
    version_change: true
