#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin machine_reboot, which does the work from the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: machine_reboot
short_description: Reboot a machine, optionally with a command on the controller
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Extends C(ansible.builtin.reboot) with one option, so that a hypervisor, a cloud or a management controller can do the reboot. The new boot is detected in
    the same way.
extends_documentation_fragment: quorum.kubeadm.attributes
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  idempotent:
    support: none
options:
  command:
    description: A command on the controller, word by word, that reboots the machine; it may return when that has begun. Empty for the machine's own means.
    type: list
    elements: str
    required: true
  boot_time_command:
    description: A command on the machine whose output differs after every boot.
    type: str
    default: cat /proc/sys/kernel/random/boot_id
  reboot_timeout:
    description: Seconds within which the command has to end, and then the machine has to answer again.
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Reboot a virtual machine
  quorum.kubeadm.machine_reboot:
    command: [virsh, reboot, "{{ inventory_hostname }}"]
    reboot_timeout: 600
"""

RETURN = r"""
rebooted:
  description: Whether the machine was rebooted.
  returned: always
  type: bool
down:
  description:
    - When the machine stopped serving and when it answered again, in seconds since the epoch by the controller's clock.
    - The first is the time of the command, unless the service of the role P(quorum.kubeadm.orderly_shutdown#role) has recorded a later one.
  returned: after a reboot
  type: list
  elements: float
  version_added: 0.21.0
elapsed:
  description: Seconds that it took.
  returned: always
  type: int
"""
