#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_for_cluster
short_description: Wait until workloads and nodes are ready
version_added: 0.1.0
author: Quorum contributors (@quorum)
description:
  - Waits until every named workload is rolled out and every named node is Ready, and reports the reason for those that are not. The host needs C(kubectl) and
    a kubeconfig.
  - Watches the API server instead of polling it.
  - A node becomes Ready as soon as it has a CNI configuration, even while the pod network's daemon crashes. Wait for that workload too.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.cluster.wait
attributes:
  check_mode:
    description: Looks once and returns what is not ready; nothing is waited for and nothing fails.
options:
  workloads:
    description: Workloads to wait for.
    type: list
    elements: dict
    default: []
    suboptions:
      kind:
        description: The workload's kind.
        type: str
        required: true
        choices: [DaemonSet, Deployment]
      namespace:
        description: The workload's namespace.
        type: str
        default: default
      name:
        description: The workload's name.
        type: str
        required: true
  nodes:
    description: Names of nodes to wait for.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds without progress after which the module fails. Progress is one more node that is Ready, or one more pod that is updated or available.
"""

EXAMPLES = r"""
- name: Wait for the pod network and the nodes
  quorum.kubeadm.wait_for_cluster:
    workloads:
      - kind: DaemonSet
        namespace: kube-system
        name: calico-node
      - kind: Deployment
        namespace: kube-system
        name: calico-kube-controllers
    nodes: [cp1, w1]
    timeout: 240
"""

RETURN = r"""
pending:
  description: What is not ready. Empty on success, except in check mode.
  returned: always
  type: list
  elements: dict
  contains:
    kind:
      description: Kind of the object.
      type: str
      sample: DaemonSet
    namespace:
      description: Namespace of the object; empty for a node.
      type: str
      sample: kube-system
    name:
      description: Name of the object.
      type: str
      sample: calico-node
    reason:
      description: What is missing.
      type: str
      sample: 2 of 3 pods are available
    details:
      description: What keeps its pods, and its last warning events.
      type: list
      elements: str
      sample: ["pod calico-node-x2v5d on w1: container calico-node waits: ImagePullBackOff"]
"""

import os

from ansible.module_utils.basic import AnsibleModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import Pending, explain, read, report, wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, Reference
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice


def main() -> None:
    """Read the options, wait, report."""
    module = AnsibleModule(
        argument_spec={
            "workloads": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "kind": {"type": "str", "required": True, "choices": ["DaemonSet", "Deployment"]},
                    "namespace": {"type": "str", "default": "default"},
                    "name": {"type": "str", "required": True},
                },
            },
            "nodes": {"type": "list", "elements": "str", "default": []},
            "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
            "timeout": {"type": "float", "default": 300},
        },
        supports_check_mode=True,
    )
    parameters = module.params
    targets = [Reference(entry["kind"], entry["namespace"], entry["name"]) for entry in parameters["workloads"]]
    targets += [Reference("Node", "", name) for name in parameters["nodes"]]
    kubectl = Kubectl(parameters["kubeconfig"], Deadline(parameters["timeout"]))
    with failing(module, pending=[]):
        if not module.check_mode:
            missing = wait(kubectl, targets)
        elif os.path.exists(parameters["kubeconfig"]):
            missing = read(kubectl, targets)
        else:
            missing = [Pending(target, "there is no cluster yet", None) for target in targets]
        explained = explain(kubectl, missing)
    if explained and not module.check_mode:
        module.fail_json(msg=with_advice(report(explained, parameters["timeout"])), pending=explained)
    # A check does not wait, so it does not say that all is well.
    module.exit_json(changed=False, skipped=bool(explained), pending=explained, **({"msg": "not there yet in check mode"} if explained else {}))


if __name__ == "__main__":
    main()
