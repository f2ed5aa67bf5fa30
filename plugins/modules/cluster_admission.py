#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin cluster_admission, which sends module admission_info to the host."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_admission
short_description: Refuse a run whose requests the API server would refuse
version_added: 0.14.0
author: Quorum contributors (@quorum)
description:
  - Runs M(quorum.kubeadm.admission_info) on a control plane for the plan that is registered as C(planned), and fails with one message about all obstacles.
  - It only warns with C(ignore_admission), and if the run has to uncordon a node that an earlier run has left cordoned.
  - If the run stops pods, it then prints what M(quorum.kubeadm.workload_info) says will be interrupted. Without a drain, it refuses to fail a Job for good.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.internal
options:
  procedure:
    description: The name of the procedure.
    type: str
    required: true
  hosts:
    description: The hosts that will be visited. Without any, the joins of the plan are tried.
    type: list
    elements: str
    default: []
  objects:
    description: As O(quorum.kubeadm.admission_info#module:objects). They are tried if a control plane is visited.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Try the requests of a reboot
  quorum.kubeadm.cluster_admission:
    procedure: reboot
    hosts: [w1]
  delegate_to: "{{ planned.plan.primary }}"
  run_once: true
"""

RETURN = r"""
obstacles:
  description: What M(quorum.kubeadm.admission_info) has found, and the run goes on in spite of.
  returned: when dry runs were made
  type: list
  elements: dict
interruptions:
  description: As RV(quorum.kubeadm.workload_info#module:interruptions), with those that are not printed.
  returned: when the run stops pods
  type: list
  elements: dict
  version_added: 0.16.0
down:
  description: The workloads that will be left without a ready pod.
  returned: when the run stops pods
  type: list
  elements: str
  version_added: 0.16.0
"""
