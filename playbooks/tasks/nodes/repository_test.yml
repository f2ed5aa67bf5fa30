---
- name: Test the package repositories
  quorum.kubeadm.repository_probe:
    repositories: "{{ planned.plan.repository_tests[inventory_hostname].repositories }}"
    packages: "{{ planned.plan.repository_tests[inventory_hostname].packages }}"
    # Past the plan, which holds no secret.
    http: "{{ cluster_http_proxy | default('', true) }}"
    https: "{{ cluster_https_proxy | default('', true) }}"
    exceptions: "{{ planned.plan.http_proxy.exceptions }}"
  when: inventory_hostname in planned.plan.repository_tests
  # The plan counts on every host.
  any_errors_fatal: true
  register: tested_repositories

- name: Report the repositories that cannot be reached
  quorum.kubeadm.network_report:
    variables: [tested_repositories]
    on_failure: "{{ planned.plan.inputs.port_test }}"
  run_once: true
