---
- name: Encrypt all objects with the new key
  block:
    - name: Rewrite all encrypted objects
      quorum.kubeadm._encryption_rollout:
        object_rewrite:
          resources: "{{ plan.encryption.resources }}"
          retired: "{{ plan.encryption.retired }}"
      register: __visit_rewritten

    - name: Check in etcd that no object needs the old key
      quorum.kubeadm.stored_encryption:
        layout: "{{ plan.encryption.described }}"
      when: not query('quorum.kubeadm._lost_connections') and not ansible_check_mode
      register: __visit_stored

    - name: Fail after a lost connection
      ansible.builtin.import_tasks: ../maintenance/none_lost.yml
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm._why_failed }}"
