---
- name: Record the old endpoint
  quorum.kubeadm.old_endpoint:
    state: recorded
    record: "{{ own.record }}"
