#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find out what maintenance would do to the workloads."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _drain_info
short_description: Internal. Find out what maintenance would do to the workloads
author: Quorum contributors (@quorum)
description: Runs on a working control plane, and changes nothing. A task names one step.
options:
  admission_info:
    description: Find by dry runs what the API server would refuse during a procedure.
    type: dict
    suboptions:
      nodes:
        description: The nodes that will be marked as under maintenance.
        type: list
        elements: str
        default: []
      drain:
        description: Whether they will be drained too.
        type: bool
        default: false
      joining:
        description: The nodes that will join.
        type: list
        elements: str
        default: []
      leaving:
        description: The nodes that will be deleted.
        type: list
        elements: str
        default: []
      objects:
        description: Which of kubeadm's objects will be written. V(endpoint) stands for those that name the endpoint, V(static-pods) for the mirror pods.
        type: list
        elements: str
        choices: [bootstrap-token, coredns, endpoint, kube-proxy, kubeadm-config, kubelet-config, static-pods]
        default: []
      health_check_image:
        description: The pause image, if C(kubeadm upgrade apply) will run its Job.
        type: str
        default: ""
  node_room:
    description: Check that a node has room for reservations.
    type: dict
    suboptions:
      node:
        description: The name of the Node.
        type: str
        required: true
      needed:
        description: C(cpu) and C(memory), in thousandths of CPUs and bytes.
        type: dict
        required: true
  wave_info:
    description: Find nodes that can be out of service together.
    type: dict
    suboptions:
      nodes:
        description: The Nodes to choose from. The first one decides the zone.
        type: list
        elements: str
        required: true
      limit:
        description: The largest number of nodes to choose.
        type: int
        required: true
      later:
        description: Further Nodes that have yet to be drained.
        type: list
        elements: str
        default: []
      out:
        description: Nodes that are out of service already. They take no pods, and are chosen before the other C(nodes).
        type: list
        elements: str
        default: []
      drain:
        description: Whether pods are evicted. Otherwise all are interrupted where they are.
        type: bool
        default: true
  workload_info:
    description: Find what the maintenance of nodes would interrupt.
    type: dict
    suboptions:
      nodes:
        description: The nodes that will be out of service, one at a time.
        type: list
        elements: str
        required: true
      drain:
        description: Whether they are drained first. Otherwise their pods stop where they are.
        type: bool
        default: true
      remove:
        description: Whether they leave the cluster.
        type: bool
        default: false
      fall_back:
        description: Whether C(replace_first) leaves out Deployments that are paused or belong to an operator.
        type: bool
        default: false
      replace_first:
        description: Whether a Deployment of one replica gets its replacement before the eviction, if its strategy and volumes allow that.
        type: bool
        default: false
"""

EXAMPLES = r"""
# See playbooks/tasks/reconfigure/work.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.steps import admission_info, node_room, wave_info, workload_info


def main() -> None:
    """Entry point."""
    run_step(
        AnsibleModule,
        admission_info=admission_info.STEP,
        node_room=node_room.STEP,
        wave_info=wave_info.STEP,
        workload_info=workload_info.STEP,
    )


if __name__ == "__main__":
    main()
