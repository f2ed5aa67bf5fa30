---
- name: Lock out other runs
  quorum.kubeadm._repair_host:
    repair_lock:
      run: "{{ plan.lease.run }}"
      dead: "{{ __round.lock.dead }}"
      lease: "{{ item == __round.lock.lease }}"
  delegate_to: "{{ item }}"
  loop: "{{ __round.lock.hosts[inventory_hostname] | default([]) }}"

- name: Apply the remedy
  when: inventory_hostname in __round.step.hosts
  vars:
    __hosts_read_only: false
    step: "{{ __round.step.arguments }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
  environment:
    # By this the next run finds what this one has left at work, should it die.
    QUORUM_KUBEADM_RUN: "{{ plan.lease.run }}"
  block:
    - name: Run the tasks of the remedy
      ansible.builtin.include_tasks: "{{ __round.step.tasks }}"
