---
# A container cannot reboot itself, and its boot ID is that of the host's kernel.
reboot_command: [docker, restart, --time=150, "quorum-{host}"]
reboot_boot_id_command: systemctl show --property=UserspaceTimestampMonotonic
