#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_repair."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_repair
short_description: Diagnose a cluster, and choose what a repair does next
version_added: 0.17.0
author: Quorum contributors (@quorum)
description:
  - Prints each new cause with its evidence, remedy and cost. Fails if causes are left that this run will not repair.
  - Reads the variables C(planned), C(found), C(elsewhere), C(living) and C(ports), and its own last result from C(__round).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
"""

EXAMPLES = r"""
- name: Diagnose the cluster
  quorum.kubeadm.cluster_repair:
  run_once: true
  register: __round
"""

RETURN = r"""
next:
  description: V(apply), V(wait), V(verify), V(end) or V(fail).
  returned: always
  type: str
step:
  description: The C(tasks), C(hosts) and C(arguments) of the remedy.
  returned: if RV(next=apply)
  type: dict
causes:
  description: Each cause with its C(kind), C(hosts), C(title), C(evidence), C(remedy) and C(cost).
  returned: always
  type: list
  elements: dict
provisional:
  description: Whether the cluster may still be starting, so that a failed verification is repeated.
  returned: always
  type: bool
lock:
  description: Where and how M(quorum.kubeadm.repair_lock) runs.
  returned: always
  type: dict
history:
  description: What the next round needs to know.
  returned: success
  type: dict
"""
