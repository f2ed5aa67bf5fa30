#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tell whether a node starts pods."""

from __future__ import annotations

DOCUMENTATION = r"""
module: trial_pod
short_description: Test whether a node starts pods
version_added: 0.25.0
author: Quorum contributors (@quorum)
description:
  - Runs on a control plane. Starts one pod on the node, whatever its taints, waits until it runs, and deletes it.
  - The node must also be Ready, and report no pressure.
  - Does not fail over the result. Use it before and after a change, since a node that is full or has no pod network starts no pod either way.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.node
  - quorum.kubeadm.cluster.timeout
  - quorum.kubeadm.internal
options:
  image:
    description: The pause image, which every node has.
    type: str
    required: true
  namespace:
    description: The pod's namespace. If empty, C(kube-system), where kubeadm runs its own test pod.
    type: str
    default: ""
  labels:
    description: Further labels of the pod.
    type: dict
    default: {}
  after_change:
    description: Whether the node has just been changed, so that it may become Ready meanwhile. Otherwise a problem is also a warning.
    type: bool
    default: false
"""

EXAMPLES = r"""
- name: Test whether the node starts pods
  quorum.kubeadm.trial_pod:
    node: w1
    image: registry.k8s.io/pause:3.10
  register: tried
"""

RETURN = r"""
runs:
  description: Whether the pod ran. False in check mode, which starts none.
  returned: success
  type: bool
problem:
  description: Why the node did not start it. Empty if it did, and if the API server did not admit the pod.
  returned: success
  type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.trial_pod import place_for, why_no_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import ADVICE, NotAdmitted


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "node": {"type": "str", "required": True},
            "image": {"type": "str", "required": True},
            "namespace": {"type": "str", "default": ""},
            "labels": {"type": "dict", "default": {}},
            "after_change": {"type": "bool", "default": False},
            "timeout": {"type": "float", "default": 60},
        },
        supports_check_mode=True,
    )
    given, node = module.params, module.params["node"]
    if module.check_mode:
        module.exit_json(changed=False, runs=False, problem="")
    kubectl = Kubectl(f"/{ADMIN_KUBECONFIG}", Deadline(given["timeout"]))
    try:
        problem = why_no_pods(kubectl, place_for(node, given["namespace"] or "kube-system", given["labels"]), node, given["image"], given["after_change"])
    except NotAdmitted as error:
        module.warn(f"Changes of nodes are not tested with a pod, because none is admitted: {error}. {ADVICE}.")
        module.exit_json(changed=False, runs=False, problem="")
    except KubectlError as error:
        problem = str(error)
    if problem and not given["after_change"]:
        module.warn(f"The change of {node} is not tested with a pod, because it starts none now either: {problem}")
    module.exit_json(changed=False, runs=not problem, problem=problem and f"{node} starts no pods after the change: {problem}")


if __name__ == "__main__":
    main()
