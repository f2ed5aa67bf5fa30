---
__drill_rounds: >-
  {{ drill_faults | quorum.kubeadm._drill_rounds(drill_repeats, drill_stacked_etcd, drill_prometheus | default('') | length > 0,
                                                drill_nodes | default({}), drill_worker | default(''), drill_timings) }}
__drill_control_planes: "{{ drill_nodes | dict2items | selectattr('value.control_plane') | map(attribute='key') }}"
__drill_addresses: "{{ dict(drill_proxies.values() | map(attribute='address') | zip(drill_proxies.keys())) }}"

__drill_commands:
  power_off: "{{ drill_power_off_command }}"
  power_on: "{{ drill_power_on_command }}"
  freeze: "{{ drill_freeze_command }}"
  thaw: "{{ drill_thaw_command }}"
  cut_off: "{{ drill_cut_off_command }}"
  reconnect: "{{ drill_reconnect_command }}"
  pull_cable: "{{ drill_pull_cable_command }}"
  plug_cable: "{{ drill_plug_cable_command }}"
  reboot: "{{ drill_reboot_command }}"
  boot: "{{ drill_boot_command }}"
  block_vrrp: "{{ drill_block_vrrp_command }}"
  pass_vrrp: "{{ drill_pass_vrrp_command }}"
__drill_scene: "{{ __drill_set.scene }}"
__drill_hold: "{{ [drill_hold, __drill_scene.hold, __drill_alerts.hold | default(0)] | map('float') | max }}"
__drill_lasts: "{{ __drill_scene.pods.lasts | default(false) }}"
# A lost machine returns when applications have recovered, and after this time at the latest.
__drill_longest_hold: >-
  {{ [__drill_hold, [600, drill_longest_hold | float, __drill_scene.pods.patience + __drill_placed.client.toleration] | min if __drill_lasts else 0] | max }}
# The task that waits for them must not start in the moment of the fault.
__drill_lead: "{{ [drill_lead | float, 3] | max if __drill_lasts else drill_lead }}"
__drill_longest_round: "{{ [3600, __drill_lead + __drill_longest_hold + 2 * drill_recovery] | min }}"
__drill_events: "{{ __drill_mended.results[0].events or __drill_broken.results[0].events | default([]) }}"
__drill_own_means: "{{ __drill_scene.break_command | length == 0 }}"
# A host that loses its connection by its own means says nothing more.
__drill_leaves: "{{ __drill_own_means and __drill_scene.loses_host }}"
# Several hosts are hit at the same time, so nobody can wait on one of them before the others are.
__drill_returns: "{{ __drill_leaves or __drill_scene.targets | length > 1 }}"
__drill_where: "{{ __drill_own_means | ternary(__drill_scene.targets, ['localhost']) }}"
__drill_where_directory: "{{ __drill_own_means | ternary('/run/quorum-drill', __drill_directory.path | dirname) }}"
# With a virtual IP of each family, the probes take turns.
__drill_endpoints: "{{ [drill_endpoint_address, drill_endpoint_second_address] | select }}"
__drill_forwarded:
  addresses: "{{ drill_forwarded_addresses or __drill_endpoints }}"
  ports: "{{ drill_forwarded_ports | map('int') }}"
  http: "{{ drill_http_ports | map('int') }}"
  tls: "{{ drill_tls_ports | map('int') }}"
