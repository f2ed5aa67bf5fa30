---
# A rotation may lie between the snapshot and the restore. Without one, nothing changes here.
- name: Read the CAs of the restored control plane
  quorum.kubeadm._restore_node:
    restored_trust:
      step: read
      known: "{{ plan.restore_known_cas }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: __restore_read

- name: Compare the node and its pods with the restored keys
  quorum.kubeadm._restore_node:
    restored_trust:
      step: follow
      trust: "{{ __restore_read.trust }}"
  register: __restore_compared

- name: Move the node to the restored CA
  when: __restore_compared.needs_certificate
  block:
    - name: Issue a client certificate for the kubelet
      quorum.kubeadm._restore_node:
        restored_trust:
          step: issue
          name: "{{ plan.nodes[inventory_hostname].name }}"
          cluster_configuration: "{{ plan.kubeadm.cluster_configuration }}"
      delegate_to: "{{ plan.primary }}"
      # sshd allows ten sessions on a connection.
      throttle: 4
      no_log: true
      register: __restore_issued

    - name: Install the restored CA, and restart the kubelet and the pods
      quorum.kubeadm._restore_node:
        restored_trust:
          step: follow
          trust: "{{ __restore_read.trust }}"
          client: "{{ __restore_issued.client }}"
      no_log: true
  rescue:
    # no_log hides the reason too, which never holds a secret.
    - name: Report why the node did not get the restored CA
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('another node has failed') }}"

- name: Remove retired CAs from the trust bundle of aggregated API servers
  quorum.kubeadm._restore_node:
    restored_trust:
      step: distrust
      trust: "{{ __restore_read.trust }}"
  delegate_to: "{{ plan.primary }}"
  run_once: true
  when: __restore_read.trust.retired | length > 0 or __restore_read.trust.stale_data
