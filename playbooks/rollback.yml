---
# Takes back an upgrade on trial, or a patch release, one node at a time: docs/operations/upgrade.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rollback

# They serve nobody, and the Lease and the visits may need them.
- name: Roll back the components that are not healthy
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._planned_hosts('failing_trial') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] }}"
  tasks:
    - name: Provide the old images
      ansible.builtin.import_tasks: tasks/trial/images.yml

    - name: Replace the components that are not healthy
      quorum.kubeadm.control_plane_trial:
        state: absent
        only_unhealthy: true
      throttle: 1

# The first plan may have been made without the cluster and its Lease.
- name: Gather facts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: rollback
    everybody: >-
      {{ hostvars | quorum.kubeadm._with_etcd_hosts if hostvars | default({}) | quorum.kubeadm._planned_hosts('failing_trial') | length > 0 else [] }}

# The procedure that is named here counts there, too.
- name: Roll back the cluster
  ansible.builtin.import_playbook: tasks/upgrade/one_version.yml
  vars:
    procedure: rollback
