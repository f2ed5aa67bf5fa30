---
- name: Renew certificates on schedule
  hosts: all
  gather_facts: false
  roles:
    - role: quorum.kubeadm.renewal_timer
      vars:
        renewal_timer_cluster_configuration: {certificateValidityPeriod: 0h4m60s}
