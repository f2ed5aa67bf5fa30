#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete a Node, or wait for its initialisation."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_object
short_description: Internal. Delete a Node, or wait for its initialisation
author: Quorum contributors (@quorum)
description: Runs on a working control plane. A task names one step.
options:
  lost_node:
    description: Delete the Node object of a failed machine.
    type: dict
    suboptions:
      name:
        description: The name of the Node.
        type: str
        required: true
      address:
        description: The address of the machine that takes its place. Without it, the Node is waited for in any case.
        type: str
        default: ""
      timeout:
        description: Seconds to wait until a Node at another address is no longer Ready.
        type: int
        default: 90
      kubeconfig: &kubeconfig
        description: Path of the administrator's kubeconfig on the host.
        type: path
        default: /etc/kubernetes/admin.conf
  wait_for_cloud_controller:
    description: Wait until the cloud controller manager has initialised nodes.
    type: dict
    suboptions:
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
      kubeconfig: *kubeconfig
"""

EXAMPLES = r"""
# See playbooks/remove_node.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.steps import wait_for_cloud_controller
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.steps import lost_node


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, lost_node=lost_node.STEP, wait_for_cloud_controller=wait_for_cloud_controller.STEP)


if __name__ == "__main__":
    main()
