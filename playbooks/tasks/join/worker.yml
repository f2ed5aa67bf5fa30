---
- name: Wait for the load balancer
  ansible.builtin.import_tasks: wait_for_balancer.yml

- name: Join as a worker
  ansible.builtin.include_role:
    name: quorum.kubeadm.worker_join
  vars:
    worker_join_credentials: "{{ minted.credentials }}"
    worker_join_configuration: "{{ node.join_configuration }}"
    worker_join_reset: "{{ node.reset }}"
