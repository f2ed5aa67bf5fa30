---
# Follows ports.yml, in `verify` and at the end of `repair`.
# First, so that the other checks run while its namespace is deleted.
- name: Test the pod network and DNS
  quorum.kubeadm.pod_probe:
    dns_domain: "{{ living.cluster.dns_domain or plan.inputs.dns_domain }}"
    service_subnets: "{{ living.cluster.service_subnets }}"
    namespace: "{{ plan.inputs.probe_namespace }}"
    labels: "{{ plan.inputs.probe_labels }}"
    image: "{{ verify_image | default('registry.k8s.io/e2e-test-images/agnhost:2.66.1') }}"
    wait: false
  when: living.cluster.reachable | default(false)
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: pods
  # An error of a task for the whole cluster is a line of the verdict. It would end the run for all hosts, without any.
  ignore_errors: true
  ignore_unreachable: true

- name: Gather the state of the proxies
  quorum.kubeadm.proxy_info:
    address: "{{ plan.endpoint.floating | ternary(plan.inputs.endpoint_address, omit) }}"
    router_id: "{{ plan.endpoint.floating | ternary(plan.vrrp.router_id, omit) }}"
    state_file: "{{ plan.vrrp.state_file | default(omit, true) }}"
  when: answers and inventory_hostname in plan.proxies
  register: proxy

- name: Connect to the endpoint from every node
  quorum.kubeadm.tls_probe:
    host: "{{ plan.inputs.endpoint_name }}"
    port: "{{ plan.endpoint.port }}"
    ca_certificate: "{{ found.node.ca_certificate }}"
    # API servers say no while etcd elects a leader, for a second or two, and longer on a busy machine.
    wait: 20
    must_answer: false
  when: answers and found.node.ca_certificate is not none
  register: endpoint

- name: Connect to the kubelet as an API server does
  quorum.kubeadm.tls_probe:
    host: "{{ plan.nodes[inventory_hostname].address }}"
    port: 10250
    ca_certificate: "{{ found.node.ca_certificate }}"
    path: /healthz
  when: plan.inputs.kubelet_serving_certificates and answers and inventory_hostname in plan.nodes and found.node.kubelet_serving.requested
  register: kubelet

- name: Test the load balancer
  ansible.builtin.include_role:
    name: quorum.kubeadm.balancer_test
  vars:
    node_name: "{{ plan.nodes[inventory_hostname].name }}"
    balancer_test_name: "{{ plan.inputs.endpoint_name }}"
    balancer_test_addresses: "{{ plan.balancer.addresses }}"
    balancer_test_port: "{{ plan.endpoint.port }}"
    balancer_test_backends: "{{ plan.balancer.backends }}"
    balancer_test_host: "{{ (node_name in plan.balancer.backends | map(attribute='name')) | ternary(node_name, '') }}"
    balancer_test_listen: false
    balancer_test_needs_hairpin: "{{ plan.balancer.needs_hairpin }}"
    balancer_test_ca_certificate: "{{ plan.ca_certificate }}"
    balancer_test_check: "{{ plan.inputs.balancer_check }}"
    balancer_test_wait: 10
    balancer_test_on_failure: warn
    balancer_test_subject: "{{ plan.balancer.subject }}"
  when: answers and inventory_hostname not in plan.etcd_hosts and plan.balancer.test != 'skip' and not plan.balancer.listen

- name: Detect drift in kubeadm's files
  ansible.builtin.import_tasks: ../drift/files.yml

- name: Check the encryption configuration of each API server
  quorum.kubeadm._encryption_rollout:
    encryption_in_force:
      layout: "{{ plan.encryption.described }}"
      timeout: 0
      required: false
  when: answers and plan.encryption.described | length > 0 and found.node.state == 'control_plane'
  register: encryption

- name: Read the state of APIs and webhooks
  quorum.kubeadm._admission_rules:
    api_extension_info: {}
  when: living.cluster.reachable | default(false)
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: extensions
  ignore_errors: true
  ignore_unreachable: true

- name: Inspect the Helm releases # noqa: ignore-errors
  ansible.builtin.import_tasks: ../charts/releases.yml
  vars:
    charts_stage: inspect
  when: living.cluster.reachable | default(false)
  run_once: true
  ignore_errors: true
  ignore_unreachable: true

- name: Inspect the edits of the pod network # noqa: ignore-errors
  ansible.builtin.import_tasks: ../drift/pod_network.yml
  vars:
    __edits_stage: inspect
  ignore_errors: true
  ignore_unreachable: true

- name: Wait until the namespace of the pod test is gone
  quorum.kubeadm.pod_probe:
    terminating: "{{ pods.terminating }}"
  when: pods.terminating | default('') | length > 0
  delegate_to: "{{ plan.primary }}"
  run_once: true
  register: __pods_removed
  ignore_errors: true
  ignore_unreachable: true

- name: Evaluate the checks
  quorum.kubeadm._verdict:
    step: cluster
    cluster: "{{ living.cluster | default(omit) }}"
    pods: "{{ pods | combine({'left_behind': __left_behind} if __left_behind else {}) }}"
    extensions: "{{ extensions }}"
    charts: "{{ __charts }}"
    manifest: "{{ hostvars[plan.primary].__pod_network_compared | default({}) }}"
    balancer: "{{ balancer_test_result | default({}) }}"
    provisional: "{{ __verify_provisional | default(false) }}"
  vars:
    __left_behind: "{{ pods.left_behind | default('') or __pods_removed.left_behind | default(__pods_removed.msg | default('')) }}"
  run_once: true
  register: verdict
  # What fails is printed with all that it returned; a verdict that there is says what is wrong in few words.
  failed_when: verdict.checks is not defined

- name: Fail if a check has failed
  ansible.builtin.fail:
    msg: "{{ verdict.msg }}"
  when: verdict.checks | selectattr('passed', 'equalto', false) | length > 0 and not __verify_provisional | default(false)
  run_once: true
