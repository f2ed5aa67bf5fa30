---
# Writes versions, the plan, states and logs of all hosts into one file on the controller, without secrets: docs/operations/troubleshooting.md.
- name: Decide on sudo
  ansible.builtin.import_playbook: sudo.yml

- name: Write a support archive
  hosts: "{{ lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  vars:
    procedure: support_archive
    __hosts_read_only: true
    __support_servers: "{{ groups.control_planes | select('in', ansible_play_hosts_all) }}"
    # An API server that is not ready may still answer.
    __support_asked: "{{ (__support_servers | quorum.kubeadm._serving(hostvars))[:1] or __support_servers }}"
  tasks:
    # Whatever fails here goes into the archive.
    - name: Gather facts and plan # noqa: ignore-errors
      ansible.builtin.import_tasks: tasks/nodes/facts_and_plan.yml
      vars:
        __plan_must_pass: false
      timeout: 300
      ignore_errors: true
      ignore_unreachable: true

    # Of all hosts first: the log of one may have the secret of another.
    - name: Find the secrets to remove
      quorum.kubeadm._support_info:
        objects: "{{ inventory_hostname in __support_asked }}"
      when: found is not skipped
      register: __support_secrets
      timeout: 180
      ignore_errors: true

    - name: Prepare the archive
      quorum.kubeadm._export:
        step: support_archive
        stage: prepare
      run_once: true
      register: __support

    - name: Collect states and logs
      quorum.kubeadm._support_info:
        objects: "{{ inventory_hostname in __support_asked }}"
        log_size: "{{ __support.log_sizes[inventory_hostname] }}"
        hours: "{{ __support.hours }}"
      when: not ansible_check_mode and __support_secrets.problem | default('not asked') | length == 0
      register: __support_collected
      timeout: 600
      ignore_errors: true

    - name: Write the archive on the controller
      quorum.kubeadm._export:
        step: support_archive
        stage: write
      run_once: true
