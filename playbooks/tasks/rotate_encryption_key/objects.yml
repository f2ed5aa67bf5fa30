---
- name: Encrypt all objects with the new key
  block:
    - name: Rewrite all encrypted objects
      quorum.kubeadm.object_rewrite:
        resources: "{{ plan.encryption.resources }}"
        retired: "{{ plan.encryption.retired }}"
      register: rewritten

    # As in step.yml.
    - name: Require that this was seen
      ansible.builtin.assert:
        that: rewritten is not unreachable
        fail_msg: "The connection to {{ inventory_hostname }} broke while objects were written anew; run again."
        quiet: true
  rescue:
    - name: Record the failure
      ansible.builtin.set_fact:
        visit_failed: "{{ ansible_failed_task.name }}: {{ ansible_failed_result | quorum.kubeadm.why_failed }}"
