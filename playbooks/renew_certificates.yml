---
# Renews the certificates of a living cluster, one node after the other, or all at once where they have expired: docs/operations/certificates.md.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: renew_certificates

- name: Recover nodes whose certificates have expired
  hosts: "{{ hostvars | default({}) | quorum.kubeadm._with_etcd_hosts('control_planes:workers') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    gone: "{{ plan.expired.control_planes + plan.expired.workers }}"
    silent: "{{ plan.expired.control_planes + plan.expired.etcd | default([]) }}"
  tasks:
    # Nobody is served by these control planes and etcd hosts: they need not take turns.
    - name: Renew the control plane certificates
      quorum.kubeadm.kubeadm_certificates:
        cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      when: inventory_hostname in silent

    - name: Restart the control plane components
      quorum.kubeadm.static_pods:
        # They also wait for each other.
        timeout: 300
      when: inventory_hostname in silent

    - name: Exempt the recovery from admission rules
      quorum.kubeadm._admission_rules:
        recovery_exemptions: {}
      vars:
        # A control plane that still serves is visited, whatever has expired there.
        __serving_certificates: >-
          {{ plan.order.control_planes | select('in', plan.todo) | map('extract', hostvars, ['found', 'node', 'certificates']) | flatten }}
        __expired_there: "{{ __serving_certificates | selectattr('not_after') | selectattr('not_after', 'lt', now(utc=true, fmt='%Y-%m-%dT%H:%M:%SZ')) }}"
      when: (gone + __expired_there) | length > 0 and not ansible_check_mode
      delegate_to: "{{ plan.primary }}"
      run_once: true
      register: __recovery_begun

    - name: Request new client certificates for the workers
      ansible.builtin.include_tasks: tasks/renew_certificates/request.yml
      when: plan.expired.workers | length > 0

    - name: Wait until the recovered nodes are Ready
      quorum.kubeadm.wait_for_cluster:
        nodes: "{{ gone | map('extract', plan.nodes) | map(attribute='name') }}"
        timeout: "{{ plan.inputs.pod_network_timeout }}"
      when: gone | length > 0 and plan.inputs.pod_network != 'none'
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Start the procedure
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: renew_certificates

- name: Renew the certificates of one node at a time
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: renew_certificates
    work: ../renew_certificates/work.yml

- name: Copy the admin kubeconfig to the controller
  ansible.builtin.import_playbook: kubeconfig.yml

- name: Finish the procedure
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: renew_certificates

- name: End the exemption from admission rules
  hosts: "{{ groups | default({}) | quorum.kubeadm._cluster_groups(['control_planes', 'workers']) }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # Also if nothing has expired: an interrupted run may have renewed everything.
    - name: Put back what was set aside
      quorum.kubeadm._admission_rules:
        recovery_exemptions:
          state: absent
      delegate_to: "{{ planned.plan.primary }}"
      run_once: true
      when: __recovery_begun is not skipped or living.cluster.reachable | default(false)
      register: __recovery_ended

    - name: List what was put back
      ansible.builtin.debug:
        msg: "{{ __recovery_ended.report | join('\n') }}"
      run_once: true
      when: __recovery_ended.report | default([]) | length > 0
