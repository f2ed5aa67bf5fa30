---
- name: Test the ports
  ansible.builtin.import_tasks: ../verify/ports.yml

- name: Count the encrypted objects in etcd
  quorum.kubeadm._repair_cluster:
    repair_encryption:
      state: counted
  when: inventory_hostname == plan.repair.surveyor and __round.encrypted | default(none) is none
  register: __encrypted

- name: Diagnose the cluster
  quorum.kubeadm._repair_round:
    step: diagnose
  run_once: true
  register: __round

- name: Apply a remedy, or verify the cluster
  ansible.builtin.include_tasks:
    file: "{{ (__round.next == 'apply') | ternary('remedy.yml', 'finish.yml') }}"
  when: __round.next != 'wait'

- name: Gather facts and plan again
  ansible.builtin.import_tasks: ../nodes/facts_and_plan.yml
  vars:
    __hosts_read_only: false
