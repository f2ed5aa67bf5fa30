---
# The visits of `wave_hosts`, between the owner's gates.
- name: Check that the wave may start
  ansible.builtin.import_tasks: before_wave.yml

- name: End the play after a failure or a stop
  ansible.builtin.meta: end_play
  when: walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length > 0

- name: Work on the node
  ansible.builtin.include_tasks: visit.yml

- name: Check the cluster after the wave
  ansible.builtin.import_tasks: after_wave.yml
