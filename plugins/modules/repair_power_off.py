#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin repair_power_off."""

from __future__ import annotations

DOCUMENTATION = r"""
module: repair_power_off
short_description: Power machines off with the owner's command
version_added: 0.21.0
author: Quorum contributors (@quorum)
description:
  - Runs the variable C(repair_power_off_command) of each host on the controller, and fails unless it succeeds. C({host}) is replaced by the host's name.
  - The command is neither an option nor a result, because it may contain a password.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.internal
options:
  hosts:
    description: Their names in the inventory.
    type: list
    elements: str
    required: true
  timeout:
    description: Seconds for each command.
    type: int
    default: 300
"""

EXAMPLES = r"""
- name: Power a worker off
  quorum.kubeadm.repair_power_off:
    hosts: [w2]
"""

RETURN = r"""
hosts:
  description: The hosts that were powered off.
  returned: success
  type: list
  elements: str
"""
