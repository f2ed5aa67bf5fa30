---
reboot_always: false
reboot_updates: false
# Whether the entry point prepare has fetched the package lists already.
reboot_updates_downloaded: false
# Seconds.
reboot_timeout: 600
reboot_boot_id_command: cat /proc/sys/kernel/random/boot_id
# Run on the controller, a list of words; empty for the machine's own means.
reboot_command: []
# What node_info returned as `node`. Empty: the role gathers it.
reboot_facts: {}
