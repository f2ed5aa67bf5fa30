---
# The steps of site.yml after its plan.
- name: Prepare the machines
  ansible.builtin.import_playbook: ../../site_prepare.yml

- name: Set up the endpoint
  ansible.builtin.import_playbook: ../../site_endpoint.yml

- name: Initialise the first control plane
  ansible.builtin.import_playbook: ../../site_init.yml

- name: Join the other nodes
  ansible.builtin.import_playbook: ../../site_join.yml

- name: Install the pod network
  ansible.builtin.import_playbook: ../../site_pod_network.yml

- name: Wait until the cluster works
  ansible.builtin.import_playbook: ../../site_finish.yml
