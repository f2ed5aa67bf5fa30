# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete the Node object of a failed machine.

A Node with the new machine's address is deleted at once. A Node with another address, or without a replacement, may belong to a running machine, so the module
waits, and fails if the Node stays Ready.
Finalizers that the Node still has 60 seconds after its deletion are removed, and named in a warning.
"""

from __future__ import annotations

import time
from typing import Callable

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import finalizers

PAUSE = 1.0
# For the calls of kubectl themselves, after the wait.
CALLS = 20


def forget(
    name: str,
    address: str,
    timeout: float,
    check_mode: bool,
    kubectl: Kubectl,
    sleep: Callable[[float], None] = time.sleep,
    warn: Callable[[str], None] = lambda _text: None,
) -> bool:
    """Delete the Node when its machine is gone; return whether there was one."""
    # A Node says nothing when its machine dies; the controller manager notices after a while.
    for _attempt in attempts(kubectl.deadline, PAUSE, sleep, margin=max(0.0, kubectl.deadline.left - timeout)):
        found = [parse_node(node) for node in kubectl.objects("get", "node", name, "--ignore-not-found")]
        if not found:
            return False
        node = found[0]
        if address in node["addresses"] or not node["ready"]:
            break
    else:
        where = f"a Node {name} is Ready at {', '.join(node['addresses'])}"
        if not address:
            raise KubectlError(f"{where}, so its machine is not dead: switch it off, or repair the connection to it")
        raise KubectlError(f"{where}, so another machine has this name: rename the new one in the inventory, or switch the other one off")
    removed = [] if check_mode else finalizers.delete_node(kubectl, name, sleep=sleep)
    if removed:
        warn(
            f"Node {name} still had finalizers {finalizers.GRACE} seconds after its deletion, so they were removed: {', '.join(removed)}. "
            "Check whether their controllers have left something of this node behind."
        )
    return True


def main(module: AnsibleModule) -> None:
    given = module.params
    with failing(module):
        kubectl = Kubectl(given["kubeconfig"], Deadline(given["timeout"] + CALLS))
        removed = forget(given["name"], given["address"], given["timeout"], module.check_mode, kubectl, warn=module.warn)
    module.exit_json(changed=removed, removed=removed)


STEP = ModuleStep(
    main,
    argument_spec={
        "name": {"type": "str", "required": True},
        "address": {"type": "str", "default": ""},
        "timeout": {"type": "int", "default": 90},
        "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
    },
    supports_check_mode=True,
)
