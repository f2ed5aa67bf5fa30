---
# After a CA has expired, or on workers that have missed a rotation. These hosts serve nobody, so they need neither stages nor turns.
- name: Distribute the keys
  ansible.builtin.import_tasks: keys.yml

- name: Let HAProxy trust the new CA
  ansible.builtin.import_tasks: proxies.yml
  vars:
    rotation_sides: [new]

- name: Replace the CAs and certificates
  vars:
    node: "{{ plan.nodes[inventory_hostname] | default(plan.etcd_hosts[inventory_hostname]) }}"
    rotation_stage: distrust
  block:
    - name: Replace the CAs on the etcd hosts
      ansible.builtin.import_tasks: work.yml
      when: inventory_hostname in plan.etcd_hosts

    - name: Replace the CAs on the control planes
      ansible.builtin.import_tasks: work.yml
      when: inventory_hostname in plan.order.control_planes

    - name: Exempt the recovery from admission rules
      quorum.kubeadm._admission_rules:
        recovery_exemptions: {}
      when: rotation.step == 'revive' and inventory_hostname == rotation.source

    - name: Publish the new CAs in the cluster
      quorum.kubeadm._rotation_stage:
        stage: distrust
        publish: true
      when: rotation.step == 'revive' and inventory_hostname == rotation.source

    - name: Replace the CAs on the workers
      ansible.builtin.import_tasks: work.yml
      when: inventory_hostname in plan.order.workers and inventory_hostname in rotation.hosts

- name: Wait until the nodes are Ready
  quorum.kubeadm.wait_for_cluster:
    nodes: "{{ plan.present }}"
    timeout: "{{ plan.inputs.pod_network_timeout }}"
  when: plan.inputs.pod_network != 'none'
  delegate_to: "{{ plan.primary }}"
  run_once: true

- name: Restart the pods that depend on the old CAs and keys
  ansible.builtin.import_tasks: dependents.yml

- name: End the exemption from admission rules
  quorum.kubeadm._admission_rules:
    recovery_exemptions:
      state: absent
  when: rotation.step == 'revive' and inventory_hostname == rotation.source

# Without the record, no later run could name them.
- name: Check that no pod is left to restart
  ansible.builtin.assert:
    that: __rotation_dependents.pods | length == 0 or plan.words.ignore_dependents | default(false, true) | bool
    fail_msg: >-
      The nodes work again, but the pods listed above may still use the old CA or an old token. Restart them, and run the same command again.
      To finish without restarting them, add -e ignore_dependents=yes.
    quiet: true
  run_once: true

- name: End the rotation
  ansible.builtin.import_tasks: end_stage.yml
