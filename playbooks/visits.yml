---
# A building block of procedures, to be imported and not run by itself: quorum.kubeadm.visits.
# Between begin.yml and end.yml: takes each node out of service, runs the task file `work` on it, and returns it to service.
# `work` is an absolute path, or relative to tasks/maintenance/. The importing playbook passes the variables that it needs besides the plan.
# `visit_keeps_probes: true` says that the work does not reboot the node, so the clients that measure from it need no restart.
# A batch of workers takes several waves: in `work`, use `wave_hosts` instead of ansible_play_batch.
- name: Work on the control planes, one at a time
  hosts: "{{ groups['visited_control_planes' ~ round | default('')] | default([]) }}"
  gather_facts: false
  serial: 1
  ignore_unreachable: true
  vars: &visit
    plan: "{{ planned.plan }}"
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
    # For a host that is alone in its batch. next_wave.yml sets it for the others.
    wave_hosts: ["{{ inventory_hostname }}"]
    __wave_tasks: "{{ (planned.rules is defined) | ternary('wave.yml', 'visit.yml') }}"
  tasks: &visits
    - name: End the play after a failure or a stop
      ansible.builtin.meta: end_play
      when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length > 0

    - name: Work on the node
      ansible.builtin.include_tasks: tasks/maintenance/{{ (ansible_play_batch | length > 1) | ternary('waves.yml', __wave_tasks) }}
  post_tasks:
    # After an outage client-go waits up to a minute before it watches again. Until then an operator or kube-proxy would not follow a drain.
    - name: Give the clients of the only API server time to reconnect
      ansible.builtin.wait_for:
        timeout: 60
      when:
        - plan.drains and walk.visits.workers | length > 0 and plan.backends | length == 1
        - inventory_hostname in plan.nodes
        - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0

- name: Work on the workers, in waves
  hosts: "{{ groups['visited_workers' ~ round | default('')] | default([]) }}"
  gather_facts: false
  serial: "{{ hostvars | default({}) | quorum.kubeadm._wave_group_sizes }}"
  ignore_unreachable: true
  vars: *visit
  tasks: *visits
