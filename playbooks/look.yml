---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.look.
# Gathers facts about the hosts and the cluster, and makes the plan for `procedure` from them and the inputs.
# Every playbook that users run begins with it, except adopt, bundle and support_archive.
- name: Decide on sudo
  ansible.builtin.import_playbook: sudo.yml

- name: Gather facts and plan
  # Fails where the inventory has nobody to look at: Ansible would skip every play and end well.
  hosts: "{{ everybody if everybody is defined else lookup('quorum.kubeadm._cluster_hosts') }}"
  gather_facts: false
  tasks:
    - name: Gather facts and plan
      ansible.builtin.import_tasks: tasks/nodes/facts_and_plan.yml
      vars:
        __plan_may_wait: true

    # Evaluated once, where the condition of the next task would cost a process for each host.
    - name: End the play if no host installs packages
      ansible.builtin.meta: end_play
      when: planned.booting is not defined and planned.plan.repository_tests | length == 0

    - name: Wait for new machines, and plan again
      ansible.builtin.include_tasks: tasks/nodes/facts_and_plan.yml
      when: planned.booting is defined

    - name: End the play if no host of that plan installs packages
      ansible.builtin.meta: end_play
      when: planned.plan.repository_tests | length == 0

    - name: Test the package repositories from the hosts that install from them
      ansible.builtin.import_tasks: tasks/nodes/repository_test.yml
