---
# Brings a cluster back from a snapshot: docs/operations/restore.md. It takes the steps of site.yml, and gives the first control plane the snapshot's data.
- name: Check the inventory, the hosts and the snapshot, and plan the run
  ansible.builtin.import_playbook: site_plan.yml
  vars:
    procedure: restore

- name: Prepare the machines
  ansible.builtin.import_playbook: site_prepare.yml

- name: Set up the endpoint
  ansible.builtin.import_playbook: site_endpoint.yml

- name: Restore the snapshot
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._hosts_in_scope('initialise') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  tasks:
    - name: Restore the control planes from the snapshot
      ansible.builtin.include_tasks: tasks/restore/control_planes.yml
      when: plan.restore is not none

    # The interrupted run may have ended the exemption already, or an operator may have undone it.
    - name: Exempt a continued restore from admission rules
      quorum.kubeadm._admission_rules:
        recovery_exemptions: {}
      when: plan.restore is none and inventory_hostname == plan.primary

- name: Complete the first control plane
  ansible.builtin.import_playbook: site_init.yml

- name: Connect the workers to the restored control plane
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('restore_staying') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Give nodes and pods the restored CA and keys
      ansible.builtin.include_tasks: tasks/restore/trust.yml
      when: not ansible_check_mode

- name: Join the other nodes
  ansible.builtin.import_playbook: site_join.yml

- name: Install the pod network
  ansible.builtin.import_playbook: site_pod_network.yml

- name: Wait until the cluster works, and print the summary
  ansible.builtin.import_playbook: site_finish.yml
  vars:
    __site_keeps_lease: true

- name: Finish the restore
  hosts: control_planes
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Check the restored data, and release the Lease
      ansible.builtin.import_tasks: tasks/restore/finish.yml
