# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record that a node's hook after the return has yet to run.

Sets or removes the annotation `quorum.kubeadm/hook-pending` of a Node, by which the next run knows what an interrupted one has left undone.
"""

from __future__ import annotations

import json

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import HOOK_PENDING
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART


def main(module: AnsibleModule) -> None:
    name, wanted = module.params["node"], "after-return" if module.params["state"] == "present" else None
    with failing(module):
        kubectl = local_kubectl(Deadline(RESTART))
        nodes = kubectl.objects("get", "node", name, "--ignore-not-found")
        changed = any(node["metadata"].get("annotations", {}).get(HOOK_PENDING) != wanted for node in nodes)
        if changed and not module.check_mode:
            kubectl("patch", "node", name, "--type=merge", "--patch", json.dumps({"metadata": {"annotations": {HOOK_PENDING: wanted}}}))
    module.exit_json(changed=changed)


STEP = ModuleStep(
    main,
    argument_spec={"node": {"type": "str", "required": True}, "state": {"type": "str", "choices": ["present", "absent"], "default": "present"}},
    supports_check_mode=True,
)
