---
- name: Read the Corefile that a pod still has
  ansible.builtin.slurp:
    src: "{{ step.corefile.path }}"
  delegate_to: "{{ step.corefile.host | default(inventory_hostname) }}"
  when: "'corefile' in step"
  no_log: true
  register: __repair_corefile

- name: Create kubeadm's deleted objects
  quorum.kubeadm._repair_cluster:
    repair_objects:
      objects: "{{ step.objects }}"
      damaged: "{{ step.damaged | default([]) }}"
      corefile: "{{ __repair_corefile.content | default(omit) }}"
      version: "{{ step.version }}"
      cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
      kubelet_configuration: "{{ plan.kubeadm.kubelet_configuration }}"
      kube_proxy_configuration: "{{ plan.kubeadm.kube_proxy_configuration }}"
      timeout: "{{ plan.inputs.pod_network_timeout }}"
  register: __repair_objects
