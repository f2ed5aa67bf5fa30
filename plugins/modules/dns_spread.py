#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spread CoreDNS over two nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: dns_spread
short_description: Spread CoreDNS over two nodes
version_added: 0.6.0
author: Quorum contributors (@quorum)
description:
  - If CoreDNS has several pods, all ready and on the same node, deletes one of them and waits for its replacement. The others serve meanwhile.
  - Deletes nothing unless another node takes pods. If the replacement is not ready on another node, the module warns, and annotates the remaining pod with
    C(quorum.kubeadm/not-spread).
extends_documentation_fragment:
  - quorum.kubeadm.attributes.changes
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.internal
options:
  new_nodes:
    description: Whether nodes have just joined. The module then waits up to a minute until one takes pods, and tries again despite the annotation.
    type: bool
    default: true
    version_added: 0.20.0
  timeout:
    description: Seconds to wait for the replacement.
    type: float
    default: 120
"""

EXAMPLES = r"""
- name: Spread CoreDNS over two nodes
  quorum.kubeadm.dns_spread:
"""

RETURN = r"""
nodes:
  description: The nodes that have a ready pod of CoreDNS.
  returned: success
  type: list
  elements: str
  sample: [cp1, w1]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.dns_spread import spread
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
            "new_nodes": {"type": "bool", "default": True},
            "timeout": {"type": "float", "default": 120},
        },
        supports_check_mode=True,
    )
    with failing(module):
        kubectl, new_nodes = Kubectl(module.params["kubeconfig"], Deadline(module.params["timeout"])), module.params["new_nodes"]
        # In check mode, the new nodes and perhaps the cluster do not exist.
        deleted, nodes = ("", []) if module.check_mode and new_nodes else spread(kubectl, new_nodes=new_nodes, check_mode=module.check_mode)
    if deleted and len(nodes) < 2 and not module.check_mode:
        module.warn(f"The pod {deleted} was replaced, but CoreDNS is ready on one node only: see `kubectl --namespace kube-system get pods -o wide`.")
    module.exit_json(changed=bool(deleted), nodes=nodes)


if __name__ == "__main__":
    main()
