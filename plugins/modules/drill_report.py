#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin drill_report, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_report
short_description: Report the results of a drill
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Reads the files of M(quorum.kubeadm.drill_record), and prints a table of the computed and the measured worst cases. Writes C(drill.json) and a
    self-contained C(drill.html).
  - Fails if a fault exceeded its budget.
  - Runs on the controller and connects to no host.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.anew
  - quorum.kubeadm.internal
options:
  directory:
    description: The directory that has C(rounds), and gets the report.
    type: path
    required: true
  configured:
    description: The results of M(quorum.kubeadm.drill_timings) in a loop over the proxies.
    type: list
    elements: dict
    default: []
  timings:
    description: Timings that override the configured ones, named as in the class C(Timings) of C(plugins/plugin_utils/_endpoint/failover.py).
    type: dict
    default: {}
  budget:
    description: Seconds of outage that a fault may cost.
    type: float
    default: 1.0
  write_budget:
    description: Seconds for which nothing may be written after etcd's leader was lost.
    type: float
    default: 2.0
  cluster:
    description: What the report calls the cluster.
    type: str
    default: ""
  node_loss_budget:
    description: The seconds within which the Services of a lost worker must recover; 0 for no limit.
    type: float
    default: 0
    version_added: 0.21.0
  pod_limits:
    description: Limits in seconds for a lost machine, by C(api), C(dns), C(service), C(single), C(deployment) and C(watch).
    type: dict
    default: {}
    version_added: 0.21.0
"""

EXAMPLES = r"""
- name: Report
  quorum.kubeadm.drill_report:
    directory: drill
    cluster: api.example.org:16443
"""

RETURN = r"""
faults:
  description: A row for each fault.
  returned: always
  type: list
  elements: dict
report:
  description: The HTML file.
  returned: always
  type: str
"""
