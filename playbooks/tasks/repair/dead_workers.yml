---
- name: Power the workers off
  quorum.kubeadm._repair_round:
    step: power_off
    hosts: "{{ step.power_off }}"
  when: step.power_off | length > 0

- name: Check that nothing answers at the workers' addresses
  quorum.kubeadm._network_probe:
    dead_machine:
      name: "{{ item.name }}"
      addresses: "{{ item.addresses }}"
      advice: It was not declared out of service. Power it off, and run the same command again
  loop: "{{ step.machines }}"
  loop_control:
    label: "{{ item.name }}"

- name: Declare the workers out of service, and wait until their pods are deleted
  quorum.kubeadm._repair_cluster:
    repair_taint:
      names: "{{ step.machines | map(attribute='name') }}"
      state: present
  register: __repair_freed
