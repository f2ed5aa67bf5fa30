---
# Kubelets whose client certificates have expired request new ones, as they did when their nodes joined.
- name: Mint a bootstrap token, and let the kubelets use it
  block:
    - name: Mint a bootstrap token
      quorum.kubeadm.join_credentials:
        endpoint: "{{ plan.endpoint.host_port }}"
      delegate_to: "{{ plan.primary }}"
      run_once: true
      no_log: true
      register: minted

    - name: Let the kubelet request a certificate
      quorum.kubeadm.kubelet_bootstrap:
        endpoint: "{{ plan.endpoint.host_port }}"
        token: "{{ minted.credentials.token | default(omit, true) }}"
      when: inventory_hostname in plan.expired.workers
  rescue:
    # What hides the token hides the reason as well; the message itself never holds a secret.
    - name: Say why a kubelet gets no certificate
      ansible.builtin.fail:
        msg: "{{ ansible_failed_result.msg | default('another node got none') }}"
  always:
    - name: Take the bootstrap token back
      quorum.kubeadm.join_credentials:
        state: absent
      delegate_to: "{{ plan.primary }}"
      run_once: true

- name: Renew what the kubelet has signed for itself
  quorum.kubeadm.kubeadm_certificates:
  when: inventory_hostname in plan.expired.workers
