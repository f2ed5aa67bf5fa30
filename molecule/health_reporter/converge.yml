---
- name: Report the health of the API server
  hosts: api
  gather_facts: false
  roles:
    - role: quorum.kubeadm.health_reporter
      vars:
        health_reporter_address: 198.18.66.12
        health_reporter_ca_certificate: "{{ lookup('ansible.builtin.file', lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/ca.crt', rstrip=false) }}"
        health_reporter_check_timeout: 2000
