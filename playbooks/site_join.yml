---
# A building block of site.yml and restore.yml, to be imported and not run by itself.
# Joins the hosts that are not in the cluster yet, with credentials that are revoked afterwards.
#
#   tasks/join/control_plane.yml   role control_plane_join on control_planes, one at a time; behind a load balancer, also the role endpoint
#   tasks/join/worker.yml          role worker_join on workers, all at once
- name: Check that every host can continue
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  tasks:
    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml

- name: Prepare for nodes to join
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('joining') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Remove stale nodes and etcd members
      ansible.builtin.include_tasks: tasks/join/forget.yml
      when: (plan.stale_nodes + plan.stale_members) | length > 0

    # Before the join, so that a repeated run does it too. The checks keep connections from a node until it serves.
    - name: Add the nodes to the forwarded ports of proxies outside --limit
      ansible.builtin.include_tasks: tasks/endpoint/forwarders.yml
      vars:
        forwarder_hosts: "{{ plan.forwarding.updated }}"
      run_once: true
      when: plan.forwarding.updated is defined

    - name: Create the join credentials on the primary
      delegate_to: "{{ plan.primary }}"
      run_once: true
      block:
        - name: Create the join credentials
          quorum.kubeadm.join_credentials:
            control_plane: "{{ plan.joining_control_planes | length > 0 }}"
            endpoint: "{{ plan.endpoint.host_port }}"
          no_log: true
          register: minted
      rescue:
        # What hides the credentials hides kubeadm's words as well; the message itself never holds a secret.
        - name: Report why the join credentials were not created
          ansible.builtin.fail:
            msg: "{{ ansible_failed_result.msg }}"

- name: Join nodes that are not in the cluster
  # With the primary: Ansible would end the run before the credentials are revoked if all hosts of a play became unreachable.
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('joining', 'registering', 'primary') }}"
  gather_facts: false
  # Each at its own speed: a worker has joined in seconds.
  strategy: ansible.builtin.free
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Join or register the node
      block:
        - name: Join the workers
          ansible.builtin.include_tasks: tasks/join/worker.yml
          when: inventory_hostname in plan.joining_workers

        - name: Join one control plane
          ansible.builtin.include_tasks: tasks/join/control_plane.yml
          when: inventory_hostname in plan.joining_control_planes[:1]

        - name: Register nodes whose Node object was deleted
          quorum.kubeadm._kubeadm_phases:
            node_registration:
              configuration: "{{ node.init_configuration }}"
          when: inventory_hostname in plan.registering
      rescue:
        # A host that failed would be gone from here on, and with the last one the chance to take the credentials back.
        - name: Record the failure
          ansible.builtin.set_fact:
            trouble: "{{ ansible_failed_result.msg }}"

# The role has `throttle: 1`. Not in the play above, since a host that waits for its turn keeps all others of strategy free waiting.
- name: Join the remaining control planes, one at a time
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('joining_control_planes') }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Join a control plane
      when: inventory_hostname in plan.joining_control_planes[1:]
      block:
        - name: Join the node
          ansible.builtin.include_tasks: tasks/join/control_plane.yml
      rescue:
        # As above.
        - name: Record the failure
          ansible.builtin.set_fact:
            trouble: "{{ ansible_failed_result.msg }}"

- name: Complete the joins
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('finish') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    # In this order, since credentials that are left tell the next run that labels may be missing.
    - name: Label the nodes, then revoke the credentials
      block:
        - name: Set the labels and taints of new nodes
          ansible.builtin.import_tasks: tasks/site/marks.yml
          when: trouble is not defined
      always:
        - name: Revoke the join credentials
          quorum.kubeadm.join_credentials:
            state: absent
          when: plan.revoke
          delegate_to: "{{ plan.primary }}"
          run_once: true
          register: __site_revoked

        - name: Check whether the cloud controller manager has deleted the Node
          quorum.kubeadm._node_object:
            wait_for_cloud_controller:
              nodes: ["{{ plan.nodes[inventory_hostname].name }}"]
              deleted_only: true
              timeout: 0
          when: plan.cloud_controller is defined and marked | default({}) is failed
          delegate_to: "{{ plan.primary }}"

    - name: Copy etcd's CA to the control planes
      ansible.builtin.include_tasks: tasks/etcd/control_planes.yml
      when: plan.etcd.needing_authority | length > 0 and not ansible_check_mode

    - name: Check that every node has joined
      ansible.builtin.assert:
        that: trouble is not defined
        fail_msg: "{{ trouble | default('') }}"
        quiet: true

    - name: Check that no host has failed
      ansible.builtin.import_tasks: tasks/nodes/none_failed.yml
