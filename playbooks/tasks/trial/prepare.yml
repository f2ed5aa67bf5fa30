---
- name: Provide the images
  ansible.builtin.import_tasks: images.yml
  when: node.control_plane

- name: Rehearse the trial
  ansible.builtin.import_tasks: ../upgrade/rehearsal.yml

# Emulation is no protection against a defect of the new version.
- name: Take an etcd snapshot
  quorum.kubeadm.etcd_snapshot:
    name: "{{ plan.upgrade.snapshot }}"
    keep_versions: 2
  when: plan.upgrade.snapshot | length > 0 and plan.inputs.etcd_topology != 'external' and inventory_hostname in walk.visits.control_planes[:1]
  register: __visit_snapshot
