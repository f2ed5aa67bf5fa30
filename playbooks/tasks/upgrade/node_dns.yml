---
- name: Update the DaemonSet, unless a visit has failed
  ansible.builtin.include_tasks: ../maintenance/preparation.yml
  vars:
    work: ../dns_and_api/apply.yml
  when: walk.visits.nodes | length > 0

# An earlier run may have been killed after its last visit. Without visits no later play would report a recorded failure.
- name: Update the DaemonSet after an earlier run
  ansible.builtin.import_tasks: ../dns_and_api/apply.yml
  when: walk.visits.nodes | length == 0
