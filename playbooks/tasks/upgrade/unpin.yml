---
# A pin that stays costs only disk space until the next upgrade, so nothing here fails this one.
- name: Read which images are in use
  quorum.kubeadm._addons:
    used_images_info: {}
  become: true
  delegate_to: "{{ plan.primary }}"
  run_once: true
  ignore_errors: true
  register: __used

- name: Unpin the images of earlier bundles
  quorum.kubeadm.bundle_images:
    path: "{{ node.bundle_path }}"
    unpin_except: "{{ __used.images }}"
  become: true
  when:
    - inventory_hostname in plan.nodes or inventory_hostname in plan.etcd_hosts
    # Until every node is upgraded, the old images may be needed again.
    - __used.kubelets | default([]) == [plan.upgrade.version]
  ignore_errors: true
  register: __unpinned
