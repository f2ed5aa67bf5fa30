---
- name: Check the manifests and list their images
  quorum.kubeadm.control_plane_trial:
    state: "{{ plan.trial.state }}"
    version: "{{ plan.trial.version }}"
  check_mode: true
  diff: false
  changed_when: false
  register: __visit_trial_checked

- name: Load the images from the bundle
  quorum.kubeadm.bundle_images:
    path: "{{ plan.trial.bundles[inventory_hostname] }}"
    exclude: "{{ plan.trial.others }}"
  when: inventory_hostname in plan.trial.bundles
  register: __visit_trial_loaded

- name: Pull the images that the node lacks
  quorum.kubeadm.kubeadm_images:
    version: "{{ plan.trial.version }}"
    images: "{{ __visit_trial_checked.images }}"
    cri_socket: "{{ node.existing_runtime }}"
  when: __visit_trial_checked.images | length > 0
  register: __visit_trial_pulled
