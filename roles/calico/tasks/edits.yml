---
# Only for playbooks/tasks/drift/pod_network.yml.
- name: Check whether the manifest has other images
  quorum.kubeadm.manifest_edits_info:
    definitions: "{{ __calico_definitions }}"
    stage: check
  vars:
    # They are nearly all of the manifest, and take seconds to pass to a module.
    __calico_skipped_kinds: [CustomResourceDefinition]
  when: __edits_stage == 'check'
  register: __calico_images

- name: Compare the manifest with the edits in the cluster
  quorum.kubeadm.manifest_edits_info:
    definitions: "{{ __calico_definitions }}"
    stage: "{{ __edits_stage }}"
  when: __calico_images is skipped or not __calico_images.same_images | default(false)
  register: __calico_compared
