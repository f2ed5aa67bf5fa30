---
- name: Wait until the load balancer forwards connections to an API server
  quorum.kubeadm.tls_probe:
    host: "{{ plan.inputs.endpoint_name }}"
    port: "{{ plan.endpoint.port }}"
    ca_certificate: "{{ plan.ca_certificate or hostvars[plan.primary].kubeadm_init_result.ca_certificate }}"
    wait: "{{ plan.inputs.balancer_wait }}"
  # A check of a cluster that is not there yet has nobody to wait for.
  when: plan.endpoint.balanced and not ansible_check_mode
