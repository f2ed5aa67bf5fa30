---
# Takes a whole cluster off its machines, with everything that it keeps: docs/operations/nodes.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reset

- name: Take the cluster off its machines
  hosts: control_planes:workers:proxies
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Take Kubernetes off the machine
      ansible.builtin.include_tasks: tasks/nodes/reset.yml

    - name: Say what was done
      quorum.kubeadm.cluster_summary:
        plan: "{{ plan }}"
      run_once: true
