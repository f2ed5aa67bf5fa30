---
- name: Record the old endpoint
  quorum.kubeadm._endpoint_change:
    old_endpoint:
      state: recorded
      record: "{{ own.record }}"
