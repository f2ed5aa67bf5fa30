---
# Brings a living cluster to the settings that the inventory describes, one node after the other: docs/operations/reconfigure.md.
- name: Look at the hosts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reconfigure

- name: Reconfigure
  ansible.builtin.import_playbook: tasks/reconfigure/one_step.yml

# API servers must not require what kubelets do not have yet, or have no more: see kubelet_certificates.py. Else there is nobody in the group.
- name: Look at the hosts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reconfigure
    everybody: "{{ groups.reconfigured_further | default([]) }}"

- name: Reconfigure what had to wait
  ansible.builtin.import_playbook: tasks/reconfigure/one_step.yml
  vars:
    everybody: "{{ groups.reconfigured_further | default([]) }}"
    round: _again

- name: Leave nothing behind that nobody needs
  hosts: control_planes
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Approve no more certificates of kubelets
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubelet_certificates
        rolespec_validate: false
      vars:
        kubelet_certificates_state: absent
      when: plan.kubelet_certificates.approver_goes
