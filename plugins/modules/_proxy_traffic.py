#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move traffic away before maintenance, and back afterwards."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _proxy_traffic
short_description: Internal. Move traffic away before maintenance, and back afterwards
author: Quorum contributors (@quorum)
description: Runs on a proxy. A task names one step.
options:
  address_handover:
    description: Move the virtual IP off a host before maintenance, and rejoin VRRP afterwards.
    type: dict
    suboptions:
      address:
        description: The virtual IP, without prefix length.
        type: str
        required: true
      state:
        description: V(away) hands it over and stops keepalived; V(present) starts keepalived.
        type: str
        choices: [away, present]
        required: true
      state_file:
        description: The file that keepalived watches.
        type: path
        default: /run/quorum-kubeadm/proxy
  forwarded_node:
    description: Drain or enable a node behind the forwarded ports of the local proxy.
    type: dict
    suboptions:
      name:
        description: The name of the Node. Without it, the module only reads.
        type: str
      state:
        description: V(drained) gets no new connections, and loses the open ones after C(patience). V(ready) gets connections while it passes its checks.
        type: str
        choices: [drained, ready]
      served:
        description: With C(state=ready), C(serving) of the drain. The module waits until the node, or another in its place, serves those ports again.
        type: dict
        default: {}
      patience:
        description: Seconds to wait, for connections to end or for the node to serve.
        type: float
        default: 30
"""

EXAMPLES = r"""
# See playbooks/tasks/maintenance/next_wave.yml.
"""

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import run_step
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.steps import address_handover, forwarded_node


def main() -> None:
    """Entry point."""
    run_step(AnsibleModule, address_handover=address_handover.STEP, forwarded_node=forwarded_node.STEP)


if __name__ == "__main__":
    main()
