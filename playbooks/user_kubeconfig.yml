---
# Writes a kubeconfig for a colleague on the controller, and binds a role to that user: docs/operations/kubeconfig.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: user_kubeconfig

- name: Give the user access
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Bind the role and issue the certificate
      quorum.kubeadm._kubeadm_phases:
        user_access: "{{ plan.user_kubeconfig.access }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true
      no_log: true
      register: __user_access
      # The next task says why, which no_log would hide.
      failed_when: false

    - name: Check that the user has access
      ansible.builtin.assert:
        that: __user_access.kubeconfig is defined
        fail_msg: "{{ __user_access.msg | default('it failed') }}"
        quiet: true
      run_once: true

    - name: Write the file
      delegate_to: localhost
      run_once: true
      vars:
        # The inventory's variable would override the keyword.
        ansible_become: false
        # Connection variables may use it, and the implicit localhost has none.
        inventory_dir: "{{ hostvars[inventory_hostname].inventory_dir }}"  # noqa: var-naming[read-only]
      block:
        - name: Create the directory
          ansible.builtin.file:
            path: "{{ plan.user_kubeconfig.file | dirname }}"
            state: directory
            mode: u+rwx
          when: plan.user_kubeconfig.file | dirname is not directory

        - name: Write the kubeconfig
          ansible.builtin.copy:
            content: "{{ __user_access.kubeconfig }}"
            dest: "{{ plan.user_kubeconfig.file }}"
            mode: "0600"
          no_log: true
          diff: false
          when: plan.user_kubeconfig.access.issue

        - name: Keep the existing kubeconfig private
          ansible.builtin.file:
            path: "{{ plan.user_kubeconfig.file }}"
            mode: "0600"
          when: not plan.user_kubeconfig.access.issue

    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
      run_once: true
