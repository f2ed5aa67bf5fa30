---
# With `step` start: starts the measuring client. With stop: reports what it saw.
- name: Measure
  hosts: w1
  gather_facts: false
  become: true
  tasks:
    - name: Start or stop the client
      ansible.builtin.include_role:
        name: quorum.kubeadm.measured
        tasks_from: "{{ step }}"
      vars:
        measured_serving: cp1
        measured_clients: {w1: "{{ cluster_endpoint_address }}"}
        measured_endpoint_name: "{{ cluster_endpoint_name }}"
        measured_keep_connections: true

    - name: Report
      quorum.kubeadm.procedure_report:
        visited: []
        clients: [w1]
        measured: "{{ measured_records.results }}"
      when: step == 'stop'
