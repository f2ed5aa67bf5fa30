---
# Breaks the endpoint of a living cluster in every way there is, one at a time, and measures what that costs: docs/operations/drill.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: drill

- name: Run the failover drill
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Run the drill while no other playbook runs
      run_once: true
      block:
        - name: Acquire the Lease
          ansible.builtin.import_tasks: tasks/lease/borrow.yml
          vars:
            __lease_borrower: drill

        # For the variables of one host alone: every task runs on the controller or says where.
        - name: Inject faults and measure the endpoint's downtime
          ansible.builtin.include_role:
            name: quorum.kubeadm.drill
          vars:
            drill_endpoint_name: "{{ plan.inputs.endpoint_name }}"
            drill_endpoint_address: "{{ plan.inputs.endpoint_address }}"
            # Only in a dual-stack cluster does every node have both families.
            drill_endpoint_second_address: "{{ (plan.inputs.pod_subnets | length > 1) | ternary(plan.inputs.endpoint_second_address, '') }}"
            drill_endpoint_port: "{{ plan.endpoint.port }}"
            drill_forwarded_addresses: "{{ plan.inputs.forwarded_addresses }}"
            drill_forwarded_ports: "{{ plan.forwarding.ports | default([]) | map(attribute='port') }}"
            drill_ca_certificate: "{{ hostvars[plan.primary].found.node.ca_certificate }}"
            drill_cluster_name: "{{ plan.inputs.name }}"
            drill_budget: "{{ plan.inputs.failover_budget }}"
            drill_node_loss_budget: "{{ plan.inputs.node_loss_budget or 0 }}"
            drill_namespace: "{{ plan.inputs.probe_namespace }}"
            drill_labels: "{{ plan.inputs.probe_labels }}"
            drill_nodes: "{{ plan.nodes }}"
            drill_proxies: "{{ plan.proxies }}"
            drill_foreign_proxies: "{{ plan.endpoint.balanced }}"
            drill_stacked_etcd: "{{ plan.etcd.stacked }}"
            drill_state_file: "{{ plan.vrrp.state_file }}"
      always:
        - name: Release the Lease
          quorum.kubeadm._procedure_lease:
            state: returned
            run: "{{ plan.lease.run }}"
            procedure: drill
          delegate_to: "{{ plan.primary }}"
