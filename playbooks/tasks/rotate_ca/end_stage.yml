---
- name: Delete the record of the rotation
  quorum.kubeadm._rotation_stage:
    stage: end
  when: inventory_hostname in plan.visits and inventory_hostname != rotation.source

# Until then a repeated run continues.
- name: Delete the last record of the rotation
  quorum.kubeadm._rotation_stage:
    stage: end
  when: inventory_hostname == rotation.source
