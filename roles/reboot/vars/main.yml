---
__reboot_packages: "{{ (reboot_facts | default(__reboot_system.node, true)).system.packages }}"
