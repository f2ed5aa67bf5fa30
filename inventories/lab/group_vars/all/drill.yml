---
# How to power off, freeze or disconnect a container. For real machines use `ipmitool`, `virsh` or your switch's API.
drill_power_off_command: [docker, kill, "quorum-{host}"]
drill_power_on_command: [docker, start, "quorum-{host}"]
drill_freeze_command: [docker, pause, "quorum-{host}"]
drill_thaw_command: [docker, unpause, "quorum-{host}"]
drill_cut_off_command: ["{{ lab_cable }}", "off", "quorum-{host}"]
drill_reconnect_command: ["{{ lab_cable }}", "on", "quorum-{host}"]
drill_pull_cable_command: ["{{ lab_cable }}", pull, "quorum-{host}"]
drill_plug_cable_command: ["{{ lab_cable }}", plug, "quorum-{host}"]
drill_reboot_command: [docker, stop, --time=110, "quorum-{host}"]
drill_boot_command: [docker, start, "quorum-{host}"]
# The nodes have no packet filter.
drill_block_vrrp_command: ["{{ lab_cable }}", block, "quorum-{host}"]
drill_pass_vrrp_command: ["{{ lab_cable }}", pass, "quorum-{host}"]
drill_output: "{{ inventory_dir }}/../../lab/.state/drill"
lab_cable: "{{ inventory_dir }}/../../lab/cable"
