---
# One host does it for all, so that a failure keeps the change from the others.
- name: Replace the serving certificates of the control planes, one at a time
  quorum.kubeadm._rotation_stage:
    stage: serve
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[item].init_configuration }}"
  delegate_to: "{{ item }}"
  loop: "{{ rotation.serving_old | select('in', plan.order.control_planes) }}"
  loop_control:
    break_when: __rotation_served is failed or __rotation_served is unreachable
  register: __rotation_served
  when: inventory_hostname == rotation.source

- name: Replace the serving certificates of the other hosts
  quorum.kubeadm._rotation_stage:
    stage: serve
    cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
    init_configuration: "{{ plan.nodes[inventory_hostname].init_configuration | default({}) }}"
  throttle: "{{ walk.visits.at_once }}"
  when: inventory_hostname in rotation.serving_old and inventory_hostname not in plan.order.control_planes
