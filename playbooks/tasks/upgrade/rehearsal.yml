---
- name: Rehearse the new version on a copy of etcd
  quorum.kubeadm._trial:
    rehearsal:
      version: "{{ plan.trial.version | default(node.version) }}"
      trial: "{{ 'trial' in plan }}"
      own_etcd: "{{ plan.upgrade.own_etcd }}"
      cluster_configuration: "{{ preserved.documents.cluster | default(living.cluster.documents.cluster) | from_yaml }}"
      init_configuration: "{{ node.init_configuration }}"
      patches: "{{ node.patches }}"
  # In check mode the node lacks the new kubeadm and images.
  when: plan.rehearses | default('') == inventory_hostname and not ansible_check_mode
  register: __visit_rehearsal
