---
# Visits the hosts of a batch, wave by wave. Each leaves the play after its visit, which ends the recursion; the loop keeps it shallow.
- name: Work on some waves
  ansible.builtin.include_tasks: next_wave.yml
  loop: "{{ range([ansible_play_batch | length, 16] | min) | list }}"
  loop_control:
    loop_var: __wave_number

- name: Work on the remaining waves
  ansible.builtin.include_tasks: waves.yml
