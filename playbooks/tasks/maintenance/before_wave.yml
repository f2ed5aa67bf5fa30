---
# All hosts of a wave, which `wave_hosts` lists, run this before their visits. It may halt the run: see the filter _failed_visits.
- name: Apply the rules before the wave
  ansible.builtin.include_tasks: wave_check.yml
  vars:
    wave_moment: before
  when:
    - planned.rules is defined and inventory_hostname == wave_hosts | first
    - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
