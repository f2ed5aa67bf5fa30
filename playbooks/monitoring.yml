---
# Writes the scrape configuration, the alert rules and the dashboard on the controller: docs/operations/monitoring.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: monitoring

- name: Write the files for Prometheus and Grafana
  hosts: control_planes
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Get a token for the controller manager and the scheduler
      when: plan.monitoring.token | length > 0
      delegate_to: "{{ plan.primary }}"
      run_once: true
      block:
        - name: Create the service account
          quorum.kubeadm.apply_manifests:
            definitions: "{{ lookup('quorum.kubeadm.manifest_documents', playbook_dir ~ '/../roles/metrics/files/access.yml') }}"

        - name: Renew a token of an earlier key
          quorum.kubeadm._addons:
            metrics_token: {}

        - name: Read the token
          # No module reads objects.
          ansible.builtin.command:
            cmd: kubectl --kubeconfig=/etc/kubernetes/admin.conf --request-timeout=15s -n kube-system get secret quorum-metrics -o jsonpath={.data.token}
          environment:
            NO_PROXY: "*"
          changed_when: false
          no_log: true
          register: __monitoring_token
          until: __monitoring_token.stdout | length > 0
          retries: 30
          delay: 2
          when: not ansible_check_mode

    - name: Write the files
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
            path: "{{ plan.monitoring.directory }}"
            state: directory
            mode: u+rwx

        - name: Write the configuration
          ansible.builtin.copy:
            content: "{{ plan.monitoring.files[item] }}"
            dest: "{{ plan.monitoring.directory }}/{{ item }}"
            mode: "0644"
            backup: true
          loop: "{{ plan.monitoring.files | list }}"

        - name: Write the token
          ansible.builtin.copy:
            content: "{{ __monitoring_token.stdout | b64decode }}"
            dest: "{{ plan.monitoring.directory }}/{{ plan.monitoring.token }}"
            mode: "0600"
          no_log: true
          diff: false
          when: __monitoring_token is not skipped

    - name: Print the next steps
      quorum.kubeadm._plan:
        step: summary
      run_once: true
