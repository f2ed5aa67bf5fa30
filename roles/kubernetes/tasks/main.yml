---
- name: Gather facts about the node
  quorum.kubeadm.node_info:
  register: __kubernetes_found
  when: kubernetes_node | length == 0

- name: Check that the version of a cluster member does not change
  ansible.builtin.assert:
    that: kubernetes_allow_version_change or not __kubernetes_member or __kubernetes_present in ['', kubernetes_version]
    fail_msg: >-
      {{ inventory_hostname }} is part of a cluster and has kubelet {{ __kubernetes_present }}, but kubernetes_version is {{ kubernetes_version }}.
      Write kubernetes_version: {{ __kubernetes_present }}, or run `ansible-playbook quorum.kubeadm.upgrade`, which upgrades the cluster.
    quiet: true

- name: Install kubelet, kubeadm and kubectl
  ansible.builtin.import_tasks: install.yml

- name: Install crictl
  ansible.builtin.include_tasks: crictl.yml
  when:
    - not kubernetes_existing
    - not (kubernetes_prepared and kubernetes_source == 'bundle' and __kubernetes_outdated)
    - "'crictl' in (__kubernetes_node.condition.missing_programs | default([])) or (__kubernetes_member and __kubernetes_outdated)"

- name: Load the images
  ansible.builtin.import_tasks: images.yml
  when: not (kubernetes_existing and __kubernetes_member) or __kubernetes_takes_images
