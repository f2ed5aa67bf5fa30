---
- name: Create the cluster CA for the health checks
  ansible.builtin.include_role:
    name: quorum.kubeadm.kubeadm_init
    tasks_from: certificate_authority
  vars:
    kubeadm_init_cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    kubeadm_init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration }}"
    kubeadm_init_authorities: "{{ query('quorum.kubeadm._own_authorities') }}"
    kubeadm_init_reset: "{{ plan.nodes[inventory_hostname].reset }}"
  when:
    - plan.initialise and plan.ca_certificate | length == 0 and plan.reporters | length > 0
    - inventory_hostname == plan.primary
