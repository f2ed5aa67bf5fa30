---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Prepares the machines that are new or differ from the inventory. If the endpoint is a load balancer, the role balancer_test tests it first.
#
#   tasks/site/access.yml    roles firewall, metrics, orderly_shutdown
#   tasks/site/prepare.yml   roles node, containerd
#   tasks/site/install.yml   roles kubernetes, kubeadm_patches, control_plane_files, etcd_snapshots, snapshot_uploads, renewal_timer
- name: Configure and test network access
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('network') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    ways: "{{ plan.ways[inventory_hostname] | default([]) }}"
    node_name: "{{ plan.nodes[inventory_hostname].name }}"
  tasks:
    - name: Configure network access
      ansible.builtin.import_tasks: tasks/site/access.yml

    - name: Test the ports and VRRP
      ansible.builtin.import_tasks: tasks/nodes/network_test.yml

    - name: Test the load balancer
      ansible.builtin.include_role:
        name: quorum.kubeadm.balancer_test
      vars:
        balancer_test_name: "{{ plan.inputs.endpoint_name }}"
        balancer_test_addresses: "{{ plan.balancer.addresses }}"
        balancer_test_port: "{{ plan.endpoint.port }}"
        balancer_test_backends: "{{ plan.balancer.backends }}"
        balancer_test_host: "{{ (node_name in plan.balancer.backends | map(attribute='name')) | ternary(node_name, '') }}"
        balancer_test_listen: "{{ plan.balancer.listen }}"
        balancer_test_needs_hairpin: "{{ plan.balancer.needs_hairpin }}"
        balancer_test_ca_certificate: "{{ plan.ca_certificate }}"
        balancer_test_check: "{{ plan.inputs.balancer_check }}"
        balancer_test_wait: "{{ plan.inputs.balancer_wait }}"
        balancer_test_on_failure: "{{ plan.balancer.test }}"
        balancer_test_subject: "{{ plan.balancer.subject }}"
      when: "'balancer' in ways"

- name: Prepare the nodes
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('nodes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Prepare the operating system and containerd
      ansible.builtin.import_tasks: tasks/site/prepare.yml

# Otherwise each repetition of a run that failed would break one more node.
- name: Check containerd on members that need no restart
  hosts: "{{ (hostvars | default({}) | quorum.kubeadm._containerd_restarts).others }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check containerd
      ansible.builtin.import_tasks: tasks/nodes/containerd_serves.yml

- name: Restart containerd on members, one node at a time
  hosts: "{{ (hostvars | default({}) | quorum.kubeadm._containerd_restarts).pending }}"
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Configure and restart containerd
      ansible.builtin.include_tasks: tasks/site/restart_containerd.yml
      # The difference has been shown.
      when: not ansible_check_mode

- name: Install Kubernetes on the nodes
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('nodes') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Install Kubernetes and its files
      ansible.builtin.import_tasks: tasks/site/install.yml
