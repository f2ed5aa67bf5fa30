#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin wave_check, which sends the module gate_command to the host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wave_check
short_description: Wait for the gates, and decide whether a rolling procedure goes on
version_added: 0.16.0
author: Quorum contributors (@quorum)
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
description:
  - Applies RV(quorum.kubeadm.cluster_plan#module:rules), registered as C(planned), to the nodes that are registered as C(walk).
  - Tries each item of C(cluster_gates) on a control plane until it holds, and fails when its time is up.
options:
  moment:
    description: V(listed) follows the list of nodes, V(locked) the Lease. V(before) and V(after) surround each wave, and V(end) follows the report.
    type: str
    choices: [listed, locked, before, after, end]
    required: true
  hosts:
    description: The hosts of the wave.
    type: list
    elements: str
    default: []
  completes:
    description: Whether these hosts are done after the wave. Not if it is a step that precedes their visits.
    type: bool
    default: true
"""

EXAMPLES = r"""
- name: Wait for the gates
  quorum.kubeadm.wave_check:
    moment: after
    hosts: [w1, w2]
  delegate_to: "{{ planned.plan.primary }}"
"""

RETURN = r"""
progress:
  description: How far the run has come. The next call expects it in the fact C(__progress) of C(localhost).
  returned: success
  type: dict
stopped:
  description: The C(reason) of a clean stop, the hosts that are C(left), and how to C(continue).
  returned: with O(moment=end)
  type: dict
"""
