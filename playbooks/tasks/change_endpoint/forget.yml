---
- name: Release the old virtual IP, and remove the record
  quorum.kubeadm.old_endpoint:
    state: absent
