---
# `charts_stage` is the module's stage, and `charts_parts` chooses among the parts below.
- name: "{{ charts_stage | capitalize ~ ' the Helm releases' }}"
  quorum.kubeadm.helm_releases:
    releases: "{{ __chosen }}"
    stage: "{{ charts_stage }}"
    kubernetes_version: "{{ plan.nodes[plan.primary].version }}"
    cluster_exists: "{{ not plan.initialise or (charts_stage == 'apply' and not ansible_check_mode) }}"
    bundle: "{{ plan.charts.bundle }}"
    registries: "{{ cluster_registry_mirrors | default([], true) | map(attribute='registry') | list }}"
    helm_version: "{{ plan.inputs.helm_version }}"
    helm_url: "{{ plan.inputs.helm_url | quorum.kubeadm._with_login(cluster_helm_url | default('')) }}"
    discard_edits: "{{ plan.words.discard_settings | default(false, true) | bool }}"
    proxy:
      http_proxy: "{{ cluster_http_proxy | default('', true) }}"
      https_proxy: "{{ cluster_https_proxy | default(cluster_http_proxy, true) | default('', true) }}"
      no_proxy: "{{ plan.http_proxy.exceptions | join(',') }}"
  vars:
    # Past the plan, which holds no secret.
    __given: "{{ cluster_charts | default([], true) }}"
    __early: "{{ __given | zip(__given | map(attribute='before_pod_network', default=false) | map('default', false, true) | map('bool')) }}"
    __own: ["{{ cluster_pod_network_chart | default({}, true) }}", {values: "{{ cluster_pod_network_values | default({}, true) }}"}]
    __parts:
      early: "{{ __early | selectattr(1) | map('first') }}"
      pod_network: "{{ [__own[0] | combine(plan.charts.pod_network, __own[1], recursive=true)] if plan.charts.pod_network else [] }}"
      late: "{{ __early | rejectattr(1) | map('first') }}"
    __chosen: "{{ charts_parts | default(['early', 'pod_network', 'late']) | map('extract', __parts) | flatten(1) }}"
  delegate_to: "{{ plan.primary }}"
  when: plan.charts.managed and __chosen | length > 0
  register: __charts
