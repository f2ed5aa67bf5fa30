---
- name: Replace the serving certificates
  quorum.kubeadm.rotation_stage:
    stage: serve
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration | default({}) }}"
  throttle: "{{ walk.visits.at_once }}"
  when: inventory_hostname in rotation.serving_old
