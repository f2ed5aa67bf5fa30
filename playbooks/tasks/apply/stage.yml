---
# Enters the stage `__entered`. If that is not due, no play gets a host until the next one: see is_skipped in plugin_utils/_ansible/stored_results.py.
- name: Choose the next step
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts(always=true) }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Check that no host has failed
      ansible.builtin.include_tasks: ../nodes/none_failed.yml
      when: ansible_play_hosts != ansible_play_hosts_all
      run_once: true

    - name: Enter the stage
      ansible.builtin.import_tasks: record.yml
      vars:
        __recorded: "{{ planned.plan.apply | default({}) | combine(__apply_outline.apply | default({}), {'stage': __entered}) }}"

    # Later comparisons read these wherever they are defined.
    - name: Forget the files of the stage before
      ansible.builtin.set_fact:
        control_plane_files_written: {}
        stored_files: {}
      when: __entered in ['look_again', 'upgrade', 'plan_site']
      run_once: true
