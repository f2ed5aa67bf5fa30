---
- name: Expose metrics to the second machine
  hosts: first
  gather_facts: false
  roles:
    - role: quorum.kubeadm.metrics
      vars:
        metrics_address: 198.18.73.11
        metrics_networks: [198.18.73.12]
