---
__calico_default: 3.32.1
__calico_there: "{{ __calico_image.image | default('') | regex_findall('node:v([0-9]+[.][0-9]+[.][0-9]+)') | first | default(__calico_default) }}"
__calico_release: "{{ calico_version or (__calico_there if __calico_there is version(__calico_default, '>') else __calico_default) }}"
__calico_upstream: https://raw.githubusercontent.com/projectcalico/calico/v{{ __calico_release }}/manifests/calico.yaml
__calico_definitions: >-
  {{ lookup('quorum.kubeadm.manifest_documents', calico_manifest or __calico_upstream, dispensable=calico_installed)
     | quorum.kubeadm.calico_manifest(pod_subnets=calico_pod_subnets,
                                      encapsulation=calico_encapsulation,
                                      backend=calico_backend,
                                      image_registry=calico_image_registry,
                                      address_detection=calico_address_detection,
                                      mtu=calico_mtu | int,
                                      kubernetes_version=calico_kubernetes_version) }}
