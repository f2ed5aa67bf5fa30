---
- name: Prepare a CA
  ansible.builtin.import_playbook: ../haproxy/prepare.yml

- name: Install the API's proxy
  hosts: proxy
  gather_facts: false
  roles:
    - role: quorum.kubeadm.haproxy
      vars:
        haproxy_backends: [{name: api, address: 198.18.66.12, port: 6443}]
        haproxy_ca_certificate: "{{ lookup('ansible.builtin.file', lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/ca.crt', rstrip=false) }}"
        # The hard limit on open files is 1024 in these containers.
        haproxy_maxconn: 400
