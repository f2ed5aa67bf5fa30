#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what the maintenance of nodes would interrupt."""

from __future__ import annotations

DOCUMENTATION = r"""
module: workload_info
short_description: Find what the maintenance of nodes would interrupt
version_added: 0.16.0
author: Quorum contributors (@quorum)
description:
  - Reads nodes, pods, their controllers and their volumes page by page. Pods of DaemonSets and static pods belong to no workload.
  - Runs on a working control plane and uses the local API server. Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
options:
  nodes:
    description: The nodes that will be out of service, one at a time.
    required: true
    type: list
    elements: str
  drain:
    description: Whether they are drained first. Otherwise their pods stop where they are.
    type: bool
    default: true
  remove:
    description: Whether they leave the cluster.
    type: bool
    default: false
  fall_back:
    description: Whether O(replace_first) leaves out Deployments that are paused or belong to an operator.
    type: bool
    default: false
    version_added: 0.25.0
  replace_first:
    description: Whether a Deployment of one replica gets its replacement before the eviction, if its strategy and volumes allow that.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Find what a drain of w1 would interrupt
  quorum.kubeadm.workload_info:
    nodes: [w1]
  become: true
  delegate_to: cp1
  register: workloads
"""

RETURN = r"""
interruptions:
  description: One entry for each workload and cause.
  returned: success
  type: list
  elements: dict
  contains:
    workload:
      description: Its kind, namespace and name.
      type: str
      sample: Deployment shop/web
    cause:
      description: The page C(docs/operations/interruptions.md) explains each.
      type: str
      choices: [single, replaceable, replaced_first, bound, no_place, not_drained, unmanaged, budget, job, job_fails, empty_dir]
    nodes:
      description: The nodes of the affected pods.
      type: list
      elements: str
    pods:
      description: The number of affected pods.
      type: int
    down:
      description: Whether this cause leaves the workload without a ready pod.
      type: bool
    reason:
      description:
        - For V(bound) and V(no_place), why no other node can run the first of the pods, in the scheduler's words.
        - For V(job_fails), what forbids a retry. For V(single), whether the workload has other pods that are not ready.
      type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.interruptions import Visits, find_interruptions
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import Reading
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "required": True},
            "drain": {"type": "bool", "default": True},
            "remove": {"type": "bool", "default": False},
            "replace_first": {"type": "bool", "default": False},
            "fall_back": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    given = module.params
    try:
        visits = Visits(frozenset(given["nodes"]), given["drain"], given["remove"], given["replace_first"], given["fall_back"])
        module.exit_json(changed=False, interruptions=find_interruptions(Reading(Api(local_transport()).pages), visits))
    except (Refused, NoControlPlane, OSError) as error:
        module.fail_json(msg=f"the workloads cannot be read: {error}")


if __name__ == "__main__":
    main()
