---
- name: Restart the pods of kube-proxy that are older than its ConfigMap
  quorum.kubeadm.kubeadm_upload:
    timeout: "{{ plan.inputs.pod_network_timeout }}"
