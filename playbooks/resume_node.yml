---
# Returns the suspended node that --limit names to service: docs/operations/nodes.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: resume_node

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: resume_node

- name: Return the node to service
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: resume_node
    work: ../resume_node/work.yml
    visit_keeps_probes: true

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: resume_node

- name: Print the result
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups(['control_planes', 'workers']) }}"
  gather_facts: false
  tasks:
    - name: Print the result
      quorum.kubeadm._plan:
        step: summary
