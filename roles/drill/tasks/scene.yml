---
# By what well.yml has just seen.
- name: Hosts | Select the target host and the probe hosts
  quorum.kubeadm._drill_round:
    step: scene
    fault: "{{ drill_fault }}"
    repeat: "{{ drill_repeat }}"
    looked: "{{ __drill_looked.results }}"
    etcd_leader: "{{ __drill_health.etcd_leader }}"
    nodes: "{{ drill_nodes }}"
    proxies: "{{ drill_proxies.keys() }}"
    foreign_proxies: "{{ drill_foreign_proxies }}"
    probes: "{{ drill_probes }}"
    probe_count: "{{ drill_probe_count }}"
    commands: "{{ __drill_commands }}"
    worker: "{{ drill_worker }}"
    pod_view: "{{ 'lost' if __drill_without_pods is defined or (drill_pod_view == 'never' and drill_pod_limits) else drill_pod_view }}"
    node_loss_budget: "{{ drill_node_loss_budget }}"
  register: __drill_set

- name: Hosts | Check that Prometheus is ready for the fault
  ansible.builtin.import_tasks: alerts.yml
