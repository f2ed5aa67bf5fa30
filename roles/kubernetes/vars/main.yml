---
__kubernetes_minor: "{{ kubernetes_version.split('.')[:2] | join('.') }}"
__kubernetes_url: "{{ kubernetes_repository_url | replace('{minor}', __kubernetes_minor) }}"
__kubernetes_access: "{{ __kubernetes_url | quorum.kubeadm._split_login }}"
__kubernetes_rpm_key_url: "{{ kubernetes_repository_key_url | default(__kubernetes_url ~ '/rpm/repodata/repomd.xml.key', true) }}"
# What is installed; the entry point prepare installs kubeadm alone.
__kubernetes_programs: [kubelet, kubeadm, kubectl]
__kubernetes_with_kubelet: "{{ 'kubelet' in __kubernetes_programs }}"
__kubernetes_control_plane_images: [kube-apiserver, kube-controller-manager, kube-scheduler, etcd]
__kubernetes_unused_images: >-
  {{ [] if kubernetes_control_plane else __kubernetes_control_plane_images | reject('in', kubernetes_etcd_only | ternary(['etcd'], [])) }}

__kubernetes_node: "{{ kubernetes_node | default(__kubernetes_found.node, true) }}"
__kubernetes_present: "{{ __kubernetes_node.kubelet.version | default('', true) }}"
__kubernetes_packages: "{{ __kubernetes_programs | product(['=' ~ kubernetes_version ~ '-*']) | map('join') }}"
__kubernetes_outdated: "{{ [__kubernetes_present, __kubernetes_node.kubeadm.version] | difference([kubernetes_version]) | length > 0 }}"
# In check mode the package manager does not know a new repository yet.
__kubernetes_installs_cri_tools: "{{ kubernetes_source == 'packages' and not (ansible_check_mode and __kubernetes_outdated) }}"

__kubernetes_unit_files:
  - path: /etc/systemd/system/kubelet.service
    content: "{{ lookup('quorum.kubeadm._role_template', 'kubelet.service.j2') }}"
  - path: /etc/systemd/system/kubelet.service.d/10-kubeadm.conf
    content: "{{ lookup('quorum.kubeadm._role_template', '10-kubeadm.conf.j2') }}"

# Programs that someone else has installed are replaced only by an upgrade, and only those that the node has.
__kubernetes_replaces: "{{ kubernetes_source == 'bundle' and (kubernetes_allow_version_change or not __kubernetes_with_kubelet) }}"
__kubernetes_replaced: "{{ __kubernetes_programs | map('extract', __kubernetes_node.programs) | select | list if __kubernetes_replaces else [] }}"
# Such a node has its images, but not those of new charts. A bundle with a list is made for a site that cannot pull them.
__kubernetes_takes_images: >-
  {{ kubernetes_source == 'bundle' and (kubernetes_bundle_path | default('') ~ '/contents.json') is file
     and kubernetes_cri_socket is match('$|unix://(/var)?/run/containerd/containerd.sock$') }}
__kubernetes_kept: /var/lib/quorum.kubeadm-programs/{{ __kubernetes_present }}

__kubernetes_member: "{{ __kubernetes_node.state in ['control_plane', 'worker'] or __kubernetes_node.etcd.address | default('', true) | length > 0 }}"
__kubernetes_run_units: "{{ ['kubelet.service'] if __kubernetes_with_kubelet and __kubernetes_member else [] }}"
__kubernetes_boot_units: "{{ ['kubelet.service'] if __kubernetes_with_kubelet else [] }}"
__kubernetes_texts: "{{ __kubernetes_leaving_files if __kubernetes_with_kubelet else [] }}"
__kubernetes_texts_with_unit: "{{ __kubernetes_unit_files + __kubernetes_leaving_files if __kubernetes_with_kubelet else [] }}"
__kubernetes_bundle_files: "{{ __kubernetes_bundle_kubeadm + (__kubernetes_bundle_others if __kubernetes_with_kubelet else __kubernetes_bundle_ahead) }}"
__kubernetes_bundle_kubeadm:
  - {src: bin/kubeadm, dest: /usr/bin/}
# Copied while the node is still in service; after the drain they are only renamed.
__kubernetes_bundle_ahead: "{{ __kubernetes_bundle_new if __kubernetes_present != kubernetes_version else [] }}"
__kubernetes_bundle_new:
  - {src: bin/kubelet, dest: /usr/bin/kubelet.new}
  - {src: bin/kubectl, dest: /usr/bin/kubectl.new}
__kubernetes_bundle_others:
  - {src: bin/kubelet, dest: /usr/bin/}
  - {src: bin/kubectl, dest: /usr/bin/}
  # Calico replaces host-local, loopback and portmap whenever its pod starts.
  - {src: bin/cni, dest: /opt/cni/bin, shared: true}

# On control planes: the API server is told of a shutdown at once, and serves on while it is out of every proxy.
__kubernetes_leaving_files: "{{ __kubernetes_api_server_leaves if kubernetes_control_plane else [] }}"
__kubernetes_api_server_leaves:
  - path: /usr/local/libexec/quorum-kubeadm/api-server-leaves
    content: "{{ lookup('ansible.builtin.file', 'api-server-leaves', rstrip=false) }}"
    mode: "0755"
  - path: /etc/systemd/system/kubelet.service.d/20-quorum-kubeadm.conf
    content: |
      # Managed by Ansible, role quorum.kubeadm.kubernetes: changes made here are overwritten.
      [Service]
      ExecStopPost=-/usr/local/libexec/quorum-kubeadm/api-server-leaves
