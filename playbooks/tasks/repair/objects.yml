---
- name: Create kubeadm's deleted objects
  quorum.kubeadm.repair_objects:
    objects: "{{ step.objects }}"
    version: "{{ step.version }}"
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
    kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
