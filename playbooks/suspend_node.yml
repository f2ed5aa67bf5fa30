---
# Takes the node that --limit names out of service, until resume_node returns it: docs/operations/nodes.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: suspend_node

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: suspend_node

- name: Take the node out of service
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: suspend_node
    work: ../suspend_node/work.yml
    visit_keeps_probes: true

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: suspend_node

# Only once the node is marked, since no other procedure enables these units. And in every run, since the one before may have been killed here.
- name: Keep the node out of service
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups(['control_planes', 'workers']) }}"
  gather_facts: false
  tasks:
    - name: Disable what would return the node to service
      quorum.kubeadm._visit:
        serving_units:
          enabled: false
          keepalived: "{{ planned.plan.visits[inventory_hostname].address | length > 0 }}"

    - name: Print the result
      quorum.kubeadm._plan:
        step: summary
