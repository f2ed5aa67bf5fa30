---
# The measuring clients of a rolling procedure, without any visit.
- name: Gather facts and plan
  ansible.builtin.import_playbook: quorum.kubeadm.look
  vars:
    procedure: reboot

- name: Measure
  hosts: w1
  gather_facts: false
  vars:
    plan: "{{ planned.plan | combine({'clients': {'w1': planned.plan.inputs.endpoint_address}}) }}"
    serving: "{{ plan.primary }}"
  tasks:
    - name: Start, resume and stop
      ansible.builtin.include_tasks: ../../../../playbooks/tasks/maintenance/measure.yml
      loop: [start, resume, stop]
      loop_control:
        loop_var: step

    - name: Report
      quorum.kubeadm.procedure_report:
        visited: []
        clients: [w1]
        measured: "{{ measured_records.results }}"
