#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_scope, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_scope
short_description: List the hosts that need work
version_added: 0.7.0
author: Quorum contributors (@quorum)
description:
  - Prints the differences that M(quorum.kubeadm.host_differences) has found, and lists the hosts for the later plays of C(site).
  - A host that was not compared needs work.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  plan:
    description: What M(quorum.kubeadm.cluster_plan) returned as C(plan); by default the one that is registered as C(planned).
    type: dict
  differences_variable:
    description: The variable in which each host has the result of M(quorum.kubeadm.host_differences).
    type: str
    default: __site_compared
    version_added: 0.10.0
  releases:
    description: What M(quorum.kubeadm.helm_releases) returned as C(releases) when it checked them.
    type: list
    elements: dict
    default: []
    version_added: 0.15.0
"""

EXAMPLES = r"""
- name: List the hosts that need work
  quorum.kubeadm.cluster_scope:
    plan: "{{ planned.plan }}"
  run_once: true
  register: __site_scope
"""

RETURN = r"""
hosts:
  description:
    - The hosts of the plays, as C(network), C(nodes), C(endpoint), C(initialise), C(new_primary) and C(finish).
    - The hosts without differences, as C(unchanged).
  returned: always
  type: dict
  sample: {network: [], nodes: [w1], endpoint: [], finish: [cp1, w1], unchanged: [cp1]}
corrections:
  description: The differences of hosts and Helm releases, for M(quorum.kubeadm.cluster_summary).
  returned: always
  type: list
  elements: dict
  sample: [{hosts: [cp3], changes: [start and enable keepalived.service]}]
  version_added: 0.15.0
"""
