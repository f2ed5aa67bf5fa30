---
# All hosts of a wave, which `wave_hosts` lists, run this after their visits. `wave_completes: false` says that they get another one.
- name: Apply the rules after the wave
  ansible.builtin.include_tasks: wave_check.yml
  vars:
    wave_moment: after
  when:
    - planned.rules is defined and inventory_hostname == wave_hosts | first
    - walk.visits.nodes | quorum.kubeadm._failed_visits(hostvars) | length == 0
