---
- name: Load the bundle's images
  quorum.kubeadm.bundle_images:
    path: "{{ kubernetes_bundle_path }}"
    exclude: "{{ __kubernetes_unused_images }}"
    repository: "{{ kubernetes_image_repository }}"
  when: kubernetes_source == 'bundle'
  register: __kubernetes_loaded
