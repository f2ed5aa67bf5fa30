#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin drill_scene, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_scene
short_description: Choose the target and the observers for one round of a drill
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Returns the host on which the fault is injected and the hosts that measure it from outside. Fails if the cluster's proxies are not healthy enough for a
    fault.
  - Runs on the controller, connects to no host, and changes nothing.
extends_documentation_fragment:
  - quorum.kubeadm.drill.round
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  looked:
    description: The results of M(quorum.kubeadm.proxy_info) in a loop over the proxies.
    type: list
    elements: dict
    required: true
  etcd_leader:
    description: The name of the node whose etcd leads.
    type: str
    default: ""
  nodes:
    description: The nodes by their names in the inventory, each with C(name) in the cluster and C(control_plane).
    type: dict
    required: true
  proxies:
    description: The proxies by their names in the inventory.
    type: list
    elements: str
    required: true
  probes:
    description: Who may measure. Empty for any host outside the fault.
    type: list
    elements: str
    default: []
  foreign_proxies:
    description: Whether someone else has configured the proxies, so that HAProxy's backends cannot be checked.
    type: bool
    default: false
    version_added: 0.4.0
  probe_count:
    description: How many measure when none are named.
    type: int
    default: 1
  commands:
    description: The user's commands by what they do, with C({host}) for the target.
    type: dict
    default: {}
  worker:
    description: The inventory name of the worker that the faults of a worker hit. Empty for the last one.
    type: str
    default: ""
    version_added: 0.21.0
  pod_view:
    description:
      - Whether a fault of the endpoint is also measured from a pod; with V(auto), if there is a O(node_loss_budget).
      - With V(lost) only lost machines are, and with V(never) only a lost leader.
    type: str
    choices: [auto, required, never, lost]
    default: auto
    version_added: 0.21.0
  node_loss_budget:
    description: The seconds within which the Services of a lost worker must recover; 0 for no limit.
    type: float
    default: 0
    version_added: 0.21.0
"""

EXAMPLES = r"""
- name: Choose who is hit and who measures
  quorum.kubeadm.drill_scene:
    fault: haproxy_killed
    looked: "{{ looked.results }}"
    nodes: "{{ plan.nodes }}"
    proxies: "{{ plan.proxies.keys() }}"
  register: set
"""

RETURN = r"""
scene:
  description: The round before it begins.
  returned: always
  type: dict
  contains:
    problems:
      description: Why it may not begin.
      type: list
      elements: str
    active_router:
      description: Who has the address.
      type: str
    target:
      description: The host on which the fault is injected.
      type: str
    targets:
      description: All of them, where several hosts are hit at the same time.
      type: list
      elements: str
    hold:
      description: Seconds for which it has to last to mean anything.
      type: float
    readyz:
      description: What the probes ask an API server for, beside an object.
      type: str
    probes:
      description: Who measures.
      type: list
      elements: str
    loses_host:
      description: Whether the target does not answer over SSH meanwhile.
      type: bool
    address_stays:
      description: Whether a move of the virtual IP fails the round.
      type: bool
      version_added: 0.15.0
    pods:
      description: Where the pods run, and what is measured from them; empty for no pods.
      type: dict
      version_added: 0.21.0
    load:
      description: The options C(lists) and C(direct_lists) for M(quorum.kubeadm.drill_load); empty for a fault without load.
      type: dict
    break_command:
      description: What the controller runs to break it; empty for the target's own means.
      type: list
      elements: str
    mend_command:
      description: The command that reverts the fault.
      type: list
      elements: str
"""
