---
# Kubelets whose client certificates have expired request new ones, as they did when their nodes joined.
- name: Bootstrap the kubelets with a new token
  block:
    - name: Create a bootstrap token
      quorum.kubeadm.join_credentials:
        endpoint: "{{ plan.endpoint.host_port }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true
      no_log: true
      register: minted

    - name: Request a client certificate for the kubelet
      quorum.kubeadm.kubelet_bootstrap:
        endpoint: "{{ plan.endpoint.host_port }}"
        token: "{{ minted.credentials.token | default(omit, true) }}"
      when: inventory_hostname in plan.expired.workers
  rescue:
    # What hides the token hides the reason as well; the message itself never holds a secret.
    - name: Report why a kubelet got no certificate
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('the request of another node failed') }}"
  always:
    - name: Revoke the bootstrap token
      quorum.kubeadm.join_credentials:
        state: absent
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Renew the kubelet's self-signed certificate
  quorum.kubeadm.kubeadm_certificates:
  when: inventory_hostname in plan.expired.workers
