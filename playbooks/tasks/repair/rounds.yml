---
# A round that ends the play or fails ends the recursion; _repair_round:diagnose limits their number. The loop keeps it shallow.
- name: Run some rounds
  ansible.builtin.include_tasks: round.yml
  loop: [1, 2, 3, 4]
  loop_control:
    loop_var: __round_number

- name: Run further rounds
  ansible.builtin.include_tasks: rounds.yml
