#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check the alerts of a drill's round."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_alerts
short_description: Ask Prometheus which alerts a fault has raised
version_added: 0.12.0
author: Quorum contributors (@quorum)
description:
  - Before a fault, checks that Prometheus scrapes the cluster and has the alert rules, and returns how long the fault must last for its alerts to fire.
  - After the fault, with O(events), waits until they have cleared, and returns their times.
  - Only one round of each fault is watched. Runs on the controller and connects to no host.
extends_documentation_fragment:
  - quorum.kubeadm.drill.round
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  prometheus:
    description: The URL of Prometheus.
    type: str
    required: true
  cluster:
    description: The value of the label C(cluster) on the cluster's targets.
    type: str
    required: true
  scene:
    description: The C(scene) that M(quorum.kubeadm.drill_scene) returned.
    type: dict
    required: true
  control_planes:
    description: The hosts that are control planes.
    type: list
    elements: str
    required: true
  stacked_etcd:
    description: Whether etcd runs on them.
    type: bool
    default: true
  foreign_proxies:
    description: Whether someone else has set up the proxies, which then have no metrics.
    type: bool
    default: false
  events:
    description: The C(events) that M(quorum.kubeadm.drill_fault) returned.
    type: list
    elements: list
  timeout:
    description: Seconds to wait for alerts to clear.
    type: float
    default: 300
"""

EXAMPLES = r"""
- name: Find out how long the fault must last
  quorum.kubeadm.drill_alerts:
    prometheus: http://192.0.2.40:9090
    cluster: kubernetes
    fault: haproxy_hung
    scene: "{{ set.scene }}"
    control_planes: [cp1, cp2, cp3]
"""

RETURN = r"""
hold:
  description: Seconds for which the fault must last.
  returned: without O(events)
  type: float
alerts:
  description: For each C(alert), whether it is C(required) and C(expected), and the seconds until it C(fired) and C(cleared).
  returned: with O(events)
  type: list
  elements: dict
problem:
  description: Why the alerts are unknown.
  returned: with O(events), if Prometheus does not answer
  type: str
"""
