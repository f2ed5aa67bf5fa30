# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spread CoreDNS over two nodes.

If CoreDNS has several pods, all ready and on the same node, deletes one of them and waits for its replacement. The others serve meanwhile.
Deletes nothing unless another node takes pods. If the replacement is not ready on another node, the module warns, and annotates the remaining pod with
`quorum.kubeadm/not-spread`.
"""

from __future__ import annotations

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.dns_spread import spread
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl


def main(module: AnsibleModule) -> None:
    with failing(module):
        kubectl, new_nodes = Kubectl(module.params["kubeconfig"], Deadline(module.params["timeout"])), module.params["new_nodes"]
        # In check mode, the new nodes and perhaps the cluster do not exist.
        deleted, nodes = ("", []) if module.check_mode and new_nodes else spread(kubectl, new_nodes=new_nodes, check_mode=module.check_mode)
    if deleted and len(nodes) < 2 and not module.check_mode:
        module.warn(f"The pod {deleted} was replaced, but CoreDNS is ready on one node only: see `kubectl --namespace kube-system get pods -o wide`.")
    module.exit_json(changed=bool(deleted), nodes=nodes)


STEP = ModuleStep(
    main,
    argument_spec={
        "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
        "new_nodes": {"type": "bool", "default": True},
        "timeout": {"type": "float", "default": 120},
    },
    supports_check_mode=True,
)
