---
- name: Report that no pod network is installed
  ansible.builtin.debug:
    msg: cluster_pod_network is none, so the nodes stay NotReady until you install a pod network.
  when: plan.initialise
