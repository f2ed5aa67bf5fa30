---
- name: Release the old virtual IP, and remove the record
  quorum.kubeadm._endpoint_change:
    old_endpoint:
      state: absent
