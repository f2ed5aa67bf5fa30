---
- name: Stop the daemons that are in the way
  quorum.kubeadm._endpoint_change:
    old_proxy:
      name: "{{ item.name }}"
      manifest: "{{ item.manifest }}"
      keep_addresses: "{{ own.kept_addresses }}"
  loop: "{{ own.displaced }}"
  loop_control:
    label: "{{ item.name }}"
