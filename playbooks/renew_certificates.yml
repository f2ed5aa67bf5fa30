---
# Renews the certificates of a living cluster, one node after the other, or all at once where they have expired: docs/operations/certificates.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: renew_certificates

- name: Bring back what has left the cluster because its certificates have expired
  hosts: control_planes:workers
  gather_facts: false
  any_errors_fatal: true
  vars:
    plan: "{{ planned.plan }}"
    gone: "{{ plan.expired.control_planes + plan.expired.workers }}"
  tasks:
    # Nobody is served by these control planes: they need not take turns.
    - name: Renew the certificates of control planes
      quorum.kubeadm.kubeadm_certificates:
        cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      when: inventory_hostname in plan.expired.control_planes

    - name: Let their components use them
      quorum.kubeadm.static_pods:
        # They also wait for each other.
        timeout: 300
      when: inventory_hostname in plan.expired.control_planes

    - name: Let workers request certificates
      ansible.builtin.include_tasks: tasks/renew_certificates/request.yml
      when: plan.expired.workers | length > 0

    - name: Wait until all of them are Ready
      quorum.kubeadm.wait_for_cluster:
        nodes: "{{ gone | map('extract', plan.nodes) | map(attribute='name') }}"
        timeout: "{{ plan.inputs.pod_network_timeout }}"
      when: gone | length > 0 and plan.inputs.pod_network != 'none'
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Begin
  ansible.builtin.import_playbook: begin.yml
  vars:
    procedure: renew_certificates

- name: Renew the certificates of one node after the other
  ansible.builtin.import_playbook: visits.yml
  vars:
    procedure: renew_certificates
    work: ../renew_certificates/work.yml

- name: Bring the administrator's kubeconfig to the controller
  ansible.builtin.import_playbook: kubeconfig.yml

- name: End
  ansible.builtin.import_playbook: end.yml
  vars:
    procedure: renew_certificates
