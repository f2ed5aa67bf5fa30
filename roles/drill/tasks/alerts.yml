---
- name: Alerts | Ask Prometheus
  quorum.kubeadm._drill_round:
    step: alerts
    prometheus: "{{ drill_prometheus }}"
    cluster: "{{ drill_cluster_name }}"
    fault: "{{ drill_fault }}"
    repeat: "{{ drill_repeat }}"
    scene: "{{ __drill_scene }}"
    control_planes: "{{ __drill_control_planes }}"
    stacked_etcd: "{{ drill_stacked_etcd }}"
    foreign_proxies: "{{ drill_foreign_proxies }}"
    events: "{{ __drill_past_events | default(omit) }}"
    timeout: "{{ drill_recovery }}"
  when: drill_prometheus | length > 0
  register: __drill_alerts
