---
# Before an upgrade, on nodes that run: what kubeadm needs is there, and nothing that runs is touched.
- name: Gather facts about the node
  quorum.kubeadm.node_info:
  register: __kubernetes_found
  when: kubernetes_node | length == 0

- name: Install the new kubeadm
  ansible.builtin.import_tasks: install.yml
  vars:
    __kubernetes_programs: [kubeadm]

- name: Install the new crictl
  ansible.builtin.include_tasks: crictl.yml
  when: kubernetes_source == 'bundle' and not kubernetes_existing and __kubernetes_outdated

- name: Download cri-tools, which is installed after the drain
  quorum.kubeadm._apt_packages:
    packages: [cri-tools]
    state: latest
    optional: true
    download_only: true
  when: __kubernetes_installs_cri_tools and __kubernetes_outdated and __kubernetes_node.system.packages == 'deb'
  register: __kubernetes_crictl_downloaded

- name: Load the bundle's images
  ansible.builtin.import_tasks: images.yml

- name: Pull the images
  quorum.kubeadm.kubeadm_images:
    version: "{{ kubernetes_version }}"
    repository: "{{ kubernetes_image_repository }}"
    cluster_configuration: "{{ kubernetes_cluster_configuration }}"
    cri_socket: "{{ kubernetes_cri_socket }}"
    exclude: "{{ __kubernetes_unused_images }}"
  # In check mode the new kubeadm, which knows them, is not there.
  when: kubernetes_source == 'packages' and not ansible_check_mode
  register: __kubernetes_pulled

# For a user's own play that ignores unreachable hosts.
- name: Check that no connection was lost
  ansible.builtin.assert:
    that: not query('quorum.kubeadm._lost_connections', '__kubernetes_(crictl_copied|crictl_downloaded|loaded|pulled)')
    fail_msg: "The connection to {{ inventory_hostname }} was lost while it received its images; run again."
    quiet: true
