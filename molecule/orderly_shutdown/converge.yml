---
- name: Shut down in order
  hosts: all
  gather_facts: false
  roles:
    - role: quorum.kubeadm.orderly_shutdown
