---
# A member gets containerd's new configuration, or the old one back.
- name: Try containerd's new configuration
  vars:
    serving: "{{ plan.primary }}"
    __has_pods: "{{ inventory_hostname in plan.nodes and plan.restore is none and living.cluster.reachable | default(false) }}"
    # After a killed run, the node may have the harmful configuration already.
    __unjudged: "{{ found.node.containerd.configuration.on_trial | default(false) }}"
  block:
    - name: Keep containerd's configuration
      quorum.kubeadm._trial:
        containerd_trial:
          state: kept

    - name: Test the node before the change
      ansible.builtin.import_tasks: ../nodes/pod_before.yml
      when: __has_pods and not __unjudged

    - name: Configure and restart containerd
      ansible.builtin.include_tasks: ../nodes/containerd.yml

    - name: Check containerd
      ansible.builtin.import_tasks: ../nodes/containerd_serves.yml

    - name: Test the node after the change
      ansible.builtin.import_tasks: ../nodes/pod_after.yml
      when: __has_pods and (__unjudged or __visit_pod_before.runs)

    - name: Check that the node starts pods
      ansible.builtin.assert:
        that: not __visit_pod_after.problem | default('')
        fail_msg: "{{ __visit_pod_after.problem | default('') }}"
        quiet: true

    - name: Check that containerd stays up
      quorum.kubeadm._trial:
        containerd_trial:
          state: passed
  rescue:
    - name: Restore containerd's configuration
      quorum.kubeadm._trial:
        containerd_trial:
          state: restored

    - name: Stop after the failure
      ansible.builtin.fail:
        msg: |-
          {{ ansible_failed_result | quorum.kubeadm._why_failed(ansible_failed_task.no_log | default(false)) }}
          {{ inventory_hostname }} has containerd's old configuration back, and no further node was changed. Correct the inventory, and run again.
