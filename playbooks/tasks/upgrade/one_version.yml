---
- name: Check that no setting is lost
  ansible.builtin.import_playbook: ../drift/preserve.yml
  vars:
    preserved_before: upgrade

- name: Start the procedure
  ansible.builtin.import_playbook: ../../begin.yml
  vars:
    procedure: upgrade

- name: Prepare the control planes for the upgrade
  hosts: "{{ groups['visited_control_planes' ~ round | default('')] | default([]) }}"
  gather_facts: false
  # Images are unpacked beside API servers and etcd, which all at once would make wait for their disks.
  serial: 1
  ignore_unreachable: true
  vars: &prepared
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  environment: &found
    # As in ../maintenance/visit.yml.
    QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
  tasks: &preparation
    - name: Prepare the node
      block:
        - name: Prepare the node while it is in service
          when: not query('quorum.kubeadm.lost_connections')
          block:
            - name: Install the new kubeadm and its images
              ansible.builtin.include_tasks: prepare.yml
              when: walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0

        - name: Fail after a lost connection
          ansible.builtin.import_tasks: ../maintenance/none_lost.yml

        # The tasks above may all have been skipped or delegated.
        - name: Wait until the host is reachable
          ansible.builtin.wait_for_connection:
            timeout: 30
      rescue:
        # The host has to stay in the run until the last play has said what is left; no node is visited then.
        - name: Record the failure
          ansible.builtin.set_fact:
            visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm.why_failed }}"

- name: Prepare the workers for the upgrade
  hosts: "{{ groups['visited_workers' ~ round | default('')] | default([]) }}"
  gather_facts: false
  serial: "{{ hostvars | default({}) | quorum.kubeadm.visited_at_once }}"
  ignore_unreachable: true
  vars: *prepared
  environment: *found
  tasks: *preparation

# All members, before kubeadm brings the next minor version of etcd to the first one.
- name: Raise etcd, one member at a time
  hosts: "{{ groups['visited_control_planes' ~ round | default('')] | default([]) }}"
  gather_facts: false
  serial: 1
  ignore_unreachable: true
  vars: *prepared
  tasks:
    - name: Work on the etcd member
      ansible.builtin.include_tasks: ../maintenance/visit.yml
      vars:
        procedure: upgrade
        work: ../upgrade/etcd.yml
        visit_keeps_pods: true
      when:
        - plan.upgrade.etcd is not none and inventory_hostname in plan.upgrade.etcd.images
        - walk.visits.nodes | quorum.kubeadm.failed_visits(hostvars) | length == 0

- name: Upgrade one node at a time
  ansible.builtin.import_playbook: ../../visits.yml
  vars:
    procedure: upgrade
    work: ../upgrade/work.yml
    # A node on which nothing was done, or that is again what it was, goes back into service with the kubelet that it has.
    node_maintenance_version: "{{ (visit_stage == 'work' and visit_failed is not defined) | ternary(node.version, '') }}"

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: ../../kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: ../../end.yml
  vars:
    procedure: upgrade

- name: Check for another version in the upgrade path
  hosts: "{{ everybody | default('control_planes:workers:proxies') }}"
  gather_facts: false
  tasks:
    - name: Queue the hosts for the next version
      ansible.builtin.add_host:
        name: "{{ item }}"
        groups: upgraded_further
      # A check run has changed nothing, and would plan the same version again.
      loop: "{{ (planned.plan.upgrade.further | length > 0 and not ansible_check_mode) | ternary(ansible_play_hosts_all, []) }}"
      changed_when: false
      run_once: true
