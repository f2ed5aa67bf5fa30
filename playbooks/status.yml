---
# Tells on one screen how a cluster is, what is at risk, and what to do next. It changes nothing and creates nothing.
- name: Gather facts and plan
  hosts: "{{ lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  tasks:
    - name: Read SSH's options of Ansible's settings and the command line
      ansible.builtin.set_fact:
        __status_ssh_timeout: "{{ lookup('ansible.builtin.config', 'timeout', plugin_type='connection', plugin_name='ssh', show_origin=true) }}"
        __status_ssh_args: "{{ lookup('ansible.builtin.config', 'ssh_args', plugin_type='connection', plugin_name='ssh') }}"
      vars:
        # The lookup would return those of the first host.
        ansible_ssh_args: null
        ansible_ssh_timeout: null
      run_once: true

- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: status
    __hosts_read_only: true
    __look_api_timeout: 10
    # A second is too short for a busy member, so only if one may be off.
    __look_etcd_timeout: "{{ 1 if ansible_play_hosts | map('extract', hostvars) | selectattr('found.problem', 'defined') | list else 3 }}"
    # A variable of a play ranks above the inventory and Ansible's settings, so it has to pass them on.
    # Not Ansible's own timeout, which also limits sudo on a host that is only busy. SSH takes the first value that it is given.
    ansible_ssh_args: >-
      {{ hostvars[inventory_hostname].ansible_ssh_args | default(__status_ssh_args) }}
      {{ '-o ConnectTimeout=3' if __status_ssh_timeout[1] == 'default' and 'ansible_ssh_timeout' not in hostvars[inventory_hostname] else '' }}
    # A connection that an earlier run has left open to a host that has lost its power since would hang for minutes.
    ansible_control_path: none

- name: Report the status
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  vars:
    __hosts_read_only: true
    plan: "{{ planned.plan }}"
  tasks:
    - name: Detect drift in kubeadm's files # noqa: ignore-errors
      ansible.builtin.import_tasks: tasks/drift/files.yml
      # It would wait for an API server that has no etcd.
      when: living.cluster.reachable | default(false)
      # The report names a host that could not be compared.
      ignore_errors: true
      ignore_unreachable: true

    - name: Report the status
      quorum.kubeadm._verdict:
        step: status
        cluster: "{{ living.cluster | default(omit) }}"
      run_once: true
      register: __status

    - name: Fail if the cluster needs attention
      ansible.builtin.fail:
        msg: "{{ __status.report.summary }}"
      when: __status.report.verdict == 'attention'
      run_once: true
