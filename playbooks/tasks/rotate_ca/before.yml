---
- name: Distribute the keys
  ansible.builtin.import_tasks: keys.yml

- name: Let HAProxy trust both CAs
  ansible.builtin.import_tasks: proxies.yml
  vars:
    rotation_sides: [old, new]

# Aggregated API servers must know the new front proxy CA before it signs.
- name: Publish both CAs in the cluster
  quorum.kubeadm._rotation_stage:
    stage: trust
    publish: true
  when: rotation.step == 'issue' and inventory_hostname == rotation.source

- name: Restart the pods that depend on the old CAs and keys
  ansible.builtin.include_tasks: dependents.yml
  when: rotation.step in ['wait', 'distrust'] and rotation.restarts_pods

- name: Switch the serving certificates
  ansible.builtin.import_tasks: serve.yml
  when: rotation.step == 'distrust'
