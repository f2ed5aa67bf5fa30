---
- name: Install the new kubeadm and its images
  ansible.builtin.include_tasks: ../nodes/kubernetes.yml
  vars:
    entry_point: prepare

- name: Rehearse the upgrade
  ansible.builtin.import_tasks: rehearsal.yml

- name: Download the new containerd
  ansible.builtin.include_tasks: ../nodes/containerd.yml
  vars:
    entry_point: prepare
  when: not node.keeps_containerd

- name: Provide the image to which etcd is raised first
  when: plan.upgrade.etcd is not none and inventory_hostname in plan.upgrade.etcd.images
  block:
    - name: Load etcd's image from the bundle
      quorum.kubeadm.bundle_images:
        path: "{{ plan.upgrade.etcd.bundles[inventory_hostname] }}"
        exclude: "{{ plan.upgrade.etcd.others }}"
      when: inventory_hostname in plan.upgrade.etcd.bundles
      register: __visit_etcd_loaded

    - name: Pull etcd's image
      quorum.kubeadm.kubeadm_images:
        version: "{{ node.version }}"
        images: ["{{ plan.upgrade.etcd.images[inventory_hostname] }}"]
        cri_socket: "{{ node.existing_runtime }}"
      when: plan.upgrade.etcd.bundle | length == 0
      register: __visit_etcd_pulled

- name: Write the kubeadm patches
  ansible.builtin.import_tasks: ../nodes/patches.yml

# There is no way back from a new etcd but this, so another host has one too. Once every control plane is done, none is needed.
- name: Take an etcd snapshot
  quorum.kubeadm.etcd_snapshot:
    name: "{{ plan.upgrade.snapshot }}"
    keep_versions: 2
  delegate_to: "{{ node.control_plane | ternary(plan.visits[inventory_hostname].serving, inventory_hostname) }}"
  when: node.runs_etcd and inventory_hostname in walk.visits.nodes[:2] and plan.upgrade.nodes | length > 0
  register: __visit_snapshot

# kubeadm writes the files of every node from these ConfigMaps. Once, before the first upgrade of a node changes the version in them.
- name: Add missing settings to kubeadm's ConfigMaps
  quorum.kubeadm._config_maps:
    kubeadm_config_maps:
      cluster: "{{ preserved.documents.cluster | default(omit) }}"
      kubelet: "{{ preserved.documents.kubelet | default(omit) }}"
  delegate_to: "{{ plan.visits[inventory_hostname].serving }}"
  when: inventory_hostname in walk.visits.nodes[:1] and preserved.documents | length > 0
  register: __visit_stored
