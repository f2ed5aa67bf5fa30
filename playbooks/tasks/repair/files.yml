---
# Replaces damaged manifests, certificates, keys and kubeconfigs. `step` has the work of each host: plugin_utils/_repair/files.py.
- name: Read shared keys and settings on the peers
  quorum.kubeadm._repair_host:
    repair_files:
      state: offered
      work: "{{ __files_wanted }}"
      cluster_configuration: "{{ __files_peer.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
      init_configuration: "{{ __files_peer.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      patches: "{{ __files_peer.patches }}"
      control_plane: "{{ __files_peer.control_plane }}"
      etcd_only: "{{ __files_wanted.host in plan.etcd_hosts }}"
  vars:
    __files_peer: "{{ plan.nodes[__files_wanted.host] | default(plan.etcd_hosts[__files_wanted.host]) }}"
  loop: "{{ step[inventory_hostname].peers }}"
  loop_control:
    loop_var: __files_wanted
  delegate_to: "{{ __files_wanted.host | default(inventory_hostname) }}"
  # sshd allows ten sessions on a connection.
  throttle: 5
  no_log: true
  register: __repair_files_offered

- name: Read the keys that no peer has from an archive
  ansible.builtin.import_tasks: archive.yml
  vars:
    __archive_wanted: "{{ step[inventory_hostname].archive | default({}) }}"

- name: Replace the damaged files and start the stopped components
  quorum.kubeadm._repair_host:
    repair_files:
      state: written
      work: "{{ step[inventory_hostname] }}"
      offers: "{{ (__repair_files_offered.results | default([]) + [__repair_archived]) | selectattr('offer', 'defined') | map(attribute='offer') | list }}"
      documents: >-
        {{ (node.files + plan.encryption.described | quorum.kubeadm._encryption_files(cluster_encryption_keys | default([], true))) | to_json | b64encode
        if step[inventory_hostname].described else omit }}
      cluster_configuration: "{{ node.cluster_configuration | default(plan.kubeadm.cluster_configuration) }}"
      init_configuration: "{{ node.init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      patches: "{{ node.patches }}"
      control_plane: "{{ node.control_plane }}"
      etcd_only: "{{ inventory_hostname in plan.etcd_hosts }}"
  register: __repair_files_written

- name: Restart the components that use the files, one node at a time
  quorum.kubeadm._repair_host:
    repair_files:
      state: restarted
      work: "{{ step[inventory_hostname] }}"
  throttle: 1
  register: __repair_files_restarted
