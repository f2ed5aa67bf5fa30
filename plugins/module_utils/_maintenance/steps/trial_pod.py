# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Test whether a node starts pods.

Does not fail over the result. Use it before and after a change, since a node that is full or has no pod network starts no pod either way.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.trial_pod import place_for, why_no_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import ADVICE, NotAdmitted


def main(module: AnsibleModule) -> None:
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


STEP = ModuleStep(
    main,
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
