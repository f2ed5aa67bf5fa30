---
# Brings a living cluster to the settings that the inventory describes, one node after the other: docs/operations/apply.md#reconfigure-a-running-cluster.
- name: Gather facts and plan
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reconfigure

- name: Reconfigure the cluster
  ansible.builtin.import_playbook: tasks/reconfigure/one_step.yml
  vars:
    round: _settings

# Some changes take two steps: see kubelet_certificates.py and token_issuers.py. Else there is nobody in the group.
- name: Gather facts and plan again
  ansible.builtin.import_playbook: look.yml
  vars:
    procedure: reconfigure
    everybody: "{{ groups.reconfigured_further | default([]) }}"

- name: Apply the deferred changes
  ansible.builtin.import_playbook: tasks/reconfigure/one_step.yml
  vars:
    everybody: "{{ groups.reconfigured_further | default([]) }}"
    round: _again

- name: Remove unused components
  hosts: "{{ ['control_planes'] | quorum.kubeadm._unless_skipped(hostvars | default({})) }}"
  gather_facts: false
  vars:
    plan: "{{ planned.plan }}"
  tasks:
    - name: Remove the approver of kubelet serving certificates
      ansible.builtin.include_role:
        name: quorum.kubeadm.kubelet_certificates
        rolespec_validate: false
      vars:
        kubelet_certificates_state: absent
      when: plan.kubelet_certificates.approver_goes and walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

- name: Configure the orderly shutdown
  ansible.builtin.import_playbook: tasks/shutdown/reconfigure.yml
