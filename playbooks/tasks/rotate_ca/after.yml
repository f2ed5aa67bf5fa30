---
- name: Queue the hosts for the second stage
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: rotated_further
  loop: "{{ (rotation.step == 'trust') | ternary(ansible_play_hosts_all, []) }}"
  changed_when: false
  run_once: true

# The last stage may have begun before the rotation was taken back.
- name: Return to the original serving certificates
  ansible.builtin.import_tasks: serve.yml
  when: rotation.step == 'issue' and rotation.reverted

- name: Find what depends on the old CAs and keys
  ansible.builtin.include_tasks: dependents.yml
  when: rotation.step == 'issue'

- name: Remove the old CAs and keys
  when: rotation.step == 'distrust'
  block:
    - name: Remove the old CAs from the cluster's ConfigMaps
      quorum.kubeadm._rotation_stage:
        stage: distrust
        publish: true
      when: inventory_hostname == rotation.source

    - name: Let HAProxy trust only the new CA
      ansible.builtin.import_tasks: proxies.yml
      vars:
        rotation_sides: [new]

    - name: End the rotation
      ansible.builtin.import_tasks: end_stage.yml
