#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Wait until the cloud controller manager has initialised nodes."""

from __future__ import annotations

DOCUMENTATION = r"""
module: wait_for_cloud_controller
short_description: Wait until the cloud controller manager has initialised nodes
version_added: 0.22.0
author: Quorum contributors (@quorum)
description:
  - Waits until none of the nodes has the taint C(node.cloudprovider.kubernetes.io/uninitialized). Otherwise fails with the cause, from the controller's pods
    and logs. A Node that the controller has deleted is a failure too.
  - Fails after a minute if no controller is installed, or if the controller rejects a node.
extends_documentation_fragment:
  - quorum.kubeadm.attributes.reads
  - quorum.kubeadm.cluster.kubeconfig
  - quorum.kubeadm.internal
attributes:
  check_mode:
    description: Does nothing, because the run has not installed the controller.
options:
  nodes:
    description: Names of the nodes.
    type: list
    elements: str
    required: true
  deleted_only:
    description: Whether to accept the taint, because the run has yet to install or correct the controller.
    type: bool
    default: false
  timeout:
    description: Seconds to wait for a controller that is starting, counted from the last node that it has initialised.
    type: float
    default: 300
"""

EXAMPLES = r"""
- name: Wait for the cloud controller manager
  quorum.kubeadm.wait_for_cloud_controller:
    nodes: [cp1, w1]
"""

RETURN = r"""
nodes:
  description: Names of the nodes that are not initialised.
  returned: always
  type: list
  elements: str
  sample: [w1]
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import report, wait
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.registries import with_advice


def main() -> None:
    """Wait, and report."""
    module = AnsibleModule(
        argument_spec={
            "nodes": {"type": "list", "elements": "str", "required": True},
            "deleted_only": {"type": "bool", "default": False},
            "kubeconfig": {"type": "path", "default": "/etc/kubernetes/admin.conf"},
            "timeout": {"type": "float", "default": 300},
        },
        supports_check_mode=True,
    )
    given = module.params
    with failing(module, nodes=[]):
        found = [] if module.check_mode else wait(Kubectl(given["kubeconfig"], Deadline(given["timeout"])), given["nodes"], given["deleted_only"])
    if found:
        module.fail_json(msg=with_advice(report(found)), nodes=[name for one in found for name in one.names])
    module.exit_json(changed=False, nodes=[])


if __name__ == "__main__":
    main()
