---
# On the primary. The objects are those that ../pod_network/calico.yml or manifests.yml would apply.
- name: Compare the pod network with its manifest
  vars:
    __is_calico: "{{ plan.inputs.pod_network == 'calico' }}"
    __manifests: "{{ plan.inputs.pod_network_manifests | quorum.kubeadm._with_login(cluster_pod_network_manifests | default('')) }}"
    __calico_source: "{{ plan.calico_manifest | quorum.kubeadm._with_login(cluster_calico_manifest | default('')) or plan.calico_upstream }}"
    __calico_objects: >-
      {{ lookup('quorum.kubeadm.manifest_documents', __calico_source, dispensable=plan.calico_installed)
         | rejectattr('kind', 'in', __skipped_kinds | default([])) | list
         | quorum.kubeadm.calico_manifest(pod_subnets=plan.inputs.pod_subnets,
                                          encapsulation=plan.inputs.calico_encapsulation,
                                          backend=plan.inputs.calico_backend,
                                          image_registry=plan.inputs.calico_image_registry,
                                          mtu=plan.inputs.calico_mtu or 0,
                                          address_detection=calico_address_detection | default('kubernetes-internal-ip')) }}
  block:
    - name: Check whether Calico's manifest has other images
      quorum.kubeadm._manifest_edits_info:
        definitions: "{{ __calico_objects }}"
        stage: check
      vars:
        # They are nearly all of the manifest, and take seconds to pass to a module.
        __skipped_kinds: [CustomResourceDefinition]
      when: __is_calico and __edits_stage == 'check'
      register: __pod_network_images

    - name: Compare the manifest with the edits in the cluster
      quorum.kubeadm._manifest_edits_info:
        definitions: "{{ __calico_objects if __is_calico else lookup('quorum.kubeadm.manifest_documents', *__manifests) }}"
        stage: "{{ __edits_stage }}"
      when: not __pod_network_images.same_images | default(false)
      register: __pod_network_compared
