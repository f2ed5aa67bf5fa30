#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_visits, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_visits
short_description: Determine which nodes a procedure works on, and in which order
version_added: 0.2.0
author: Quorum contributors (@quorum)
description:
  - Orders the nodes that need work and prints one line for each, with the expected impact. Control planes come first, with etcd's leader second to last and
    the active router last. Workers follow, zone by zone if several may be visited at the same time.
  - If no node needs work, it prints one line.
  - Runs on the controller, connects to no host, and changes nothing.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  plan:
    description: The C(plan) that M(quorum.kubeadm.cluster_plan) returned.
    type: dict
    required: true
  procedure:
    description: The name of the procedure, as it is printed.
    type: str
    required: true
  todo:
    description: The hosts that have something to be done, in any order. The C(todo) of the plan where that knows it.
    type: list
    elements: str
    required: true
  has_other_work:
    description: Whether the playbook works on nodes without visiting them. If none needs a visit, nothing is printed then.
    type: bool
    default: false
    version_added: 0.19.0
seealso:
  - module: quorum.kubeadm.cluster_plan
"""

EXAMPLES = r"""
- name: Say which nodes are visited
  quorum.kubeadm.cluster_visits:
    plan: "{{ planned.plan }}"
    procedure: reboot
    todo: "{{ planned.plan.todo }}"
  run_once: true
  register: walk
"""

RETURN = r"""
visits:
  description: The nodes that are visited, in this order, C(control_planes), C(workers), both as C(nodes), and how many workers C(at_once).
  returned: success
  type: dict
  sample: {control_planes: [cp1, cp3, cp2], workers: [w1, w2], nodes: [cp1, cp3, cp2, w1, w2], at_once: 1}
waves:
  description:
    - The C(groups) of workers from which M(quorum.kubeadm.cluster_wave) chooses, those that are C(out) of service already, and the proxies to keep C(apart).
    - C(pending) are the Nodes that evicted pods should avoid.
  returned: success
  type: dict
  sample: {groups: [[w1, w2]], out: [], apart: [], pending: [w1, w2]}
  version_added: 0.16.0
lines:
  description: The lines that are printed.
  returned: success
  type: list
  elements: str
"""
