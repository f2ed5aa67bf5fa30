---
- name: Leave the pod network to its owner
  ansible.builtin.debug:
    msg: cluster_pod_network is none, so the nodes stay NotReady until you bring up a pod network of your own.
