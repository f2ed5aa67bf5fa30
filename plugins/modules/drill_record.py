#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin drill_record, which does the work on the controller."""

from __future__ import annotations

DOCUMENTATION = r"""
module: drill_record
short_description: Save the records of one round of a drill, and print its outage
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Writes one JSON file, and prints one line for each probe.
  - Runs on the controller and connects to no host.
extends_documentation_fragment:
  - quorum.kubeadm.drill.round
  - quorum.kubeadm.attributes.anew
  - quorum.kubeadm.internal
options:
  path:
    description: The file.
    type: path
    required: true
  scene:
    description: The C(scene) that M(quorum.kubeadm.drill_scene) returned.
    type: dict
    required: true
  events:
    description: The C(events) that M(quorum.kubeadm.drill_fault) returned.
    type: list
    elements: list
    default: []
  measured:
    description: The results of M(quorum.kubeadm.drill_probe) with O(quorum.kubeadm.drill_probe#module:state=absent) in a loop over the probes.
    type: list
    elements: dict
    required: true
  load:
    description: The C(records) that M(quorum.kubeadm.drill_load) returned, for a fault of overload.
    type: list
    elements: list
    default: []
    version_added: 0.2.0
  stalls:
    description: The C(records) that M(quorum.kubeadm.drill_stalls) returned, for a fault that must not move the virtual IP.
    type: list
    elements: list
    default: []
    version_added: 0.15.0
  alerts:
    description: The C(alerts) that M(quorum.kubeadm.drill_alerts) returned.
    type: list
    elements: dict
    version_added: 0.12.0
  problem:
    description: What went wrong in the round beside what was measured.
    type: str
    default: ""
  pods:
    description: The round's results of M(quorum.kubeadm.drill_pods) and M(quorum.kubeadm.drill_pod_probe).
    type: list
    elements: dict
    default: []
    version_added: 0.21.0
"""

EXAMPLES = r"""
- name: Keep what was measured
  quorum.kubeadm.drill_record:
    path: drill/rounds/haproxy_killed-01.json
    fault: haproxy_killed
    scene: "{{ set.scene }}"
    events: "{{ broken.events }}"
    measured: "{{ measured.results }}"
"""

RETURN = r"""
figures:
  description: What the round cost, by probe. C(docs/reference/failover.md) says what each means.
  returned: success
  type: dict
"""
