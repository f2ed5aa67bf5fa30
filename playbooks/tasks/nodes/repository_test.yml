---
- name: Test the packages of the bundle
  quorum.kubeadm._host_packages:
    repositories: false
    bundle: "{{ planned.plan.repository_tests[inventory_hostname].bundle }}"
    packages: "{{ planned.plan.repository_tests[inventory_hostname].packages }}"
    system: "{{ found.node.system }}"
  check_mode: true
  changed_when: false
  when: planned.plan.repository_tests[inventory_hostname].bundle | default('') is truthy
  any_errors_fatal: true
  register: __bundle_tested

- name: Test the package repositories
  quorum.kubeadm._repository_probe:
    repositories: "{{ planned.plan.repository_tests[inventory_hostname].repositories }}"
    packages: "{{ __remaining }}"
    bundle_advice: "{{ __bundle_tested.advice | default('') }}"
    # Past the plan, which holds no secret.
    http: "{{ cluster_http_proxy | default('', true) }}"
    https: "{{ cluster_https_proxy | default('', true) }}"
    exceptions: "{{ planned.plan.http_proxy.exceptions }}"
  vars:
    __remaining: "{{ __bundle_tested.remaining | default(planned.plan.repository_tests[inventory_hostname].packages) }}"
  when:
    - inventory_hostname in planned.plan.repository_tests
    - (planned.plan.repository_tests[inventory_hostname].repositories + __remaining) | length > 0
  # The plan counts on every host.
  any_errors_fatal: true
  register: tested_repositories

- name: Report the repositories that cannot be reached
  quorum.kubeadm._plan:
    step: network
    variables: [tested_repositories]
    on_failure: "{{ planned.plan.inputs.port_test }}"
  run_once: true
