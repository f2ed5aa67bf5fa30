# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Check that a node has room for reservations.

Fails if the requests of a node's pods leave less free than is needed. A kubelet that restarted with larger reservations would end some of them.
"""

from __future__ import annotations

from collections.abc import Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import pod_demands

TIMEOUT = 120


def require_room(kubectl: Kubectl, name: str, needed: Mapping[str, int]) -> dict[str, int]:
    """Return what is free; raise Refused if that is too little."""
    nodes, pods = kubectl.pages("/api/v1/nodes", f"metadata.name={name}"), kubectl.pages("/api/v1/pods", f"spec.nodeName={name},{ACTIVE}")
    free: dict[str, int] = next((load["free"] for load in pod_demands(nodes, pods)["nodes"].values()), {})
    if any(amount < int(needed.get(resource, 0)) for resource, amount in free.items()):
        raise Refused(f"{name} has got more pods since the plan, which reservations would end. Run again: it then stays without reservations.")
    return free


def main(module: AnsibleModule) -> None:
    with failing(module):
        free = require_room(local_kubectl(Deadline(TIMEOUT)), module.params["node"], module.params["needed"])
    module.exit_json(changed=False, free=free)


STEP = ModuleStep(main, argument_spec={"node": {"type": "str", "required": True}, "needed": {"type": "dict", "required": True}}, supports_check_mode=True)
