#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clear a node that leaves its cluster."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _node_removal
short_description: Internal. Clear a node that leaves its cluster
author: Quorum contributors (@quorum)
description: Runs before and after M(quorum.kubeadm.node_reset). A task names one step.
options:
  node_leftovers:
    description: Move the secrets of a cluster off a machine that has left it.
    type: dict
    suboptions:
      step:
        description: In their order. V(offer) and V(accept) run on the host that stays, V(pack) and V(delete) on the one that leaves.
        type: str
        choices: [offer, pack, accept, delete]
        required: true
      offer:
        description: For V(pack), what V(offer) has returned.
        type: dict
        default: {}
      audit_log:
        description: For V(pack) and V(delete), the audit log if it is not in the collection's directory.
        type: str
        default: ""
      name:
        description: For V(pack) and V(accept), the machine that leaves.
        type: str
      checksum:
        description: For V(accept), what V(pack) has returned.
        type: str
  node_withdrawal:
    description: Take a node's remaining pods out of their Services.
    type: dict
"""

EXAMPLES = r"""
# See playbooks/tasks/remove_node/leftovers.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.steps import node_leftovers, node_withdrawal


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, node_leftovers=node_leftovers.STEP, node_withdrawal=node_withdrawal.STEP)


if __name__ == "__main__":
    main()
