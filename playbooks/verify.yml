---
# Looks at a cluster from every side and says line by line what is right and what is wrong.
# Nothing on any host is changed; the pods that try the network are gone again when it ends.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: verify
    __hosts_read_only: true

- name: Verify the cluster
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  vars:
    __hosts_read_only: true
    plan: "{{ planned.plan }}"
    # A host that does not answer is a line of the verdict.
    answers: "{{ found.node is defined }}"
  tasks:
    - name: Test the ports
      ansible.builtin.import_tasks: tasks/verify/ports.yml

    - name: Run the checks
      ansible.builtin.import_tasks: tasks/verify/checks.yml
