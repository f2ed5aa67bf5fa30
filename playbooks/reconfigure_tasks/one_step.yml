---
# Keeps the earlier name quorum.kubeadm.reconfigure_tasks.one_step. Ansible has no redirects for playbooks.
- name: Apply one step of a reconfiguration
  ansible.builtin.import_playbook: ../tasks/reconfigure/one_step.yml
