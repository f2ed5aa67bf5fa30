---
# Takes nodes out of a living cluster, also such as are dead, and Kubernetes off their machines: docs/operations/nodes.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: remove_node

- name: Check that the unreachable nodes are down
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups(['control_planes', 'workers']) }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    dead: "{{ plan.leaving | dict2items | selectattr('value.dead') }}"
  tasks:
    - name: Probe the unreachable nodes from every other node
      quorum.kubeadm._network_probe:
        dead_machine:
          name: "{{ item.key }}"
          addresses: "{{ item.value.addresses }}"
      loop: "{{ dead }}"
      loop_control:
        label: "{{ item.key }}"
      when: inventory_hostname in plan.nodes

    # Deletes nothing yet.
    - name: Wait until the cluster reports the nodes as down
      quorum.kubeadm._node_object:
        lost_node:
          name: "{{ plan.visits[item.key].name }}"
      check_mode: true
      loop: "{{ dead }}"
      loop_control:
        label: "{{ item.key }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: remove_node

- name: Remove one node at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: remove_node
    work: ../remove_node/work.yml

- name: Update the remaining hosts
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Remove the nodes from the endpoint
      ansible.builtin.include_tasks: tasks/remove_node/forget.yml
      # Who could not be taken out of the cluster goes on serving it.
      when: plan.endpoint_changes and walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

    - name: Remove the nodes from the forwarded ports
      ansible.builtin.include_tasks: tasks/endpoint/forwarders.yml
      vars:
        forwarder_hosts: "{{ plan.forwarding.updated }}"
      run_once: true
      when: plan.forwarding.updated is defined and not plan.endpoint_changes and walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

    - name: Remove the nodes from the firewall rules
      ansible.builtin.include_tasks: tasks/nodes/firewall.yml
      when:
        - plan.firewall_changes and inventory_hostname in plan.firewall.openings
        - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

    - name: Remove the nodes from the hosts that may scrape metrics
      ansible.builtin.import_tasks: tasks/nodes/metrics.yml
      when:
        - inventory_hostname in plan.metrics.addresses and found.node.exposes_metrics | default(false)
        - plan.metrics.networks != plan.inputs.metrics_networks
        - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: remove_node

- name: Print the next steps
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups }}"
  gather_facts: false
  tasks:
    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
        plan: "{{ planned.plan }}"
      run_once: true
      when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
