---
# Builds the cluster that the inventory describes, or adds what an existing one lacks. Groups: control_planes and workers, optionally proxies and etcd.
- name: Check the inventory and the hosts, and plan the run
  ansible.builtin.import_playbook: site_plan.yml
  vars:
    procedure: site

- name: Prepare the machines (roles node, containerd, kubernetes)
  ansible.builtin.import_playbook: site_prepare.yml

- name: Set up the endpoint (roles haproxy and keepalived for a VIP, neither behind a load balancer)
  ansible.builtin.import_playbook: site_endpoint.yml # by cluster_endpoint_type

- name: Initialise the first control plane (role kubeadm_init)
  ansible.builtin.import_playbook: site_init.yml

- name: Join the other nodes (roles control_plane_join, worker_join)
  ansible.builtin.import_playbook: site_join.yml

- name: Install the pod network (role calico by default)
  ansible.builtin.import_playbook: site_pod_network.yml # by cluster_pod_network

- name: Wait until the cluster works, and print the summary
  ansible.builtin.import_playbook: site_finish.yml
