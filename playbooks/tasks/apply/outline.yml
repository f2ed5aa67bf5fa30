---
# Compares the nodes with what `reconfigure` would write, and says all that the run will do.
- name: Plan the steps
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan.settings | default(planned.plan) }}"
    __is_compared: "{{ 'compare' in hostvars.localhost.__apply.checks and not planned.plan.initialise }}"
  tasks:
    # The comparison has done this for the other hosts.
    - name: Detect drift in kubeadm's files
      ansible.builtin.include_tasks: ../drift/files.yml
      when: __is_compared and (planned.plan.settings is defined or inventory_hostname not in __site_scope.hosts.unchanged)

    - name: Detect drift in the control plane files
      ansible.builtin.import_tasks: ../drift/own_files.yml
      when: __is_compared

    - name: Print the plan
      quorum.kubeadm._plan:
        step: outline
        cluster: "{{ living.cluster | default(omit) }}"
        corrections: "{{ __site_scope.corrections | default([]) }}"
      run_once: true
      register: __apply_outline
