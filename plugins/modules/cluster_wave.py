#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_wave."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_wave
short_description: Choose the hosts of a procedure's next wave
version_added: 0.16.0
author: Quorum contributors (@quorum)
description:
  - Chooses at least one host, within C(cluster_workers_at_once) and C(stop_after), and at most one that has to hand the virtual IP over.
  - If the procedure interrupts pods, it asks M(quorum.kubeadm.wave_info) on a control plane. If that fails, it warns and chooses one host.
  - Reads the results of M(quorum.kubeadm.cluster_plan) and M(quorum.kubeadm.cluster_visits) from the variables C(planned) and C(walk).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  hosts:
    description: The hosts of the current group that have not been visited.
    type: list
    elements: str
    required: true
  drain:
    description: Whether their pods are evicted.
    type: bool
    default: true
  serving:
    description:
      - The Nodes that serve each forwarded port. A wave takes at most half of them, or one.
      - Without it, a wave takes one of the nodes to which ports are forwarded.
    type: dict
    version_added: 0.21.0
"""

EXAMPLES = r"""
- name: Choose the next wave
  quorum.kubeadm.cluster_wave:
    hosts: "{{ ansible_play_batch }}"
  delegate_to: cp1
  run_once: true
  register: wave
"""

RETURN = r"""
hosts:
  description: The hosts of the wave.
  returned: success
  type: list
  elements: str
nodes:
  description: The names of their Nodes.
  returned: success
  type: list
  elements: str
"""
