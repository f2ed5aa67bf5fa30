#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what the API server would refuse during a procedure."""

from __future__ import annotations

DOCUMENTATION = r"""
module: admission_info
short_description: Find by dry runs what the API server would refuse during a procedure
version_added: 0.14.0
author: Quorum contributors (@quorum)
description:
  - Sends the requests of a drain, a join or an upgrade with C(dryRun=All), as the users that will make them. Pods of one workload are tried once.
  - Also finds webhooks that a drain would leave without a pod although it needs them, and pods whose ConfigMaps, Secrets or claims were deleted.
  - Runs on a working control plane and uses the local API server. Requires C(become).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
options:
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
"""

EXAMPLES = r"""
- name: Ask whether the pods of w1 can be evicted and replaced
  quorum.kubeadm.admission_info:
    nodes: [w1]
    drain: true
  become: true
  delegate_to: cp1
  register: admission
"""

RETURN = r"""
obstacles:
  description: What would fail. An obstacle is not C(certain) if the real request may still succeed.
  returned: success
  type: list
  elements: dict
  sample:
    - subject: Deployment shop/web
      problem: new pods would not start, because ConfigMap settings does not exist
      advice: create it again
      certain: true
      pods: [shop/web-6d4b75cb6d-hx2lp]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import kubeadm_objects
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import find_obstacles
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import read_webhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import all_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "default": []},
            "drain": {"type": "bool", "default": False},
            "joining": {"type": "list", "elements": "str", "default": []},
            "leaving": {"type": "list", "elements": "str", "default": []},
            "objects": {"type": "list", "elements": "str", "choices": kubeadm_objects.PARTS, "default": []},
            "health_check_image": {"type": "str", "default": ""},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module):
        api, kubectl, drained = Api(local_transport()), local_kubectl(Deadline(RESTART)), given["nodes"] if given["drain"] else []
        writes = [
            *(kubeadm_objects.health_check(given["health_check_image"]) if given["health_check_image"] else ()),
            *(write for part in given["objects"] for write in kubeadm_objects.of_part(api, part)),
            *(kubeadm_objects.maintenance(node, given["drain"]) for node in given["nodes"]),
            *kubeadm_objects.joins(given["joining"]),
            *map(kubeadm_objects.removal, given["leaving"]),
        ]
        served = ServedWebhooks(api, read_webhooks(kubectl))
        module.exit_json(changed=False, obstacles=find_obstacles(api, served, lambda: all_nodes(kubectl), drained, writes))


if __name__ == "__main__":
    main()
