#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a control plane fail the health check of its load balancer."""

from __future__ import annotations

DOCUMENTATION = r"""
module: balancer_mark
short_description: Let a control plane fail the health check of its load balancer
version_added: 0.22.0
author: Quorum contributors (@quorum)
description:
  - Runs on a control plane. Its health reporter then says that the API server is out of service, until M(quorum.kubeadm.node_serving) has found the node
    ready, or the host reboots.
  - Fails without a change if no health reporter answers.
extends_documentation_fragment:
  - quorum.kubeadm.attributes
  - quorum.kubeadm.internal
attributes:
  check_mode:
    support: full
  diff_mode:
    support: none
  idempotent:
    support: full
options:
  address:
    description: The node's address.
    type: str
    required: true
  close:
    description: Whether to also reset the connections of other hosts to the API server. For use after the load balancer has left it.
    type: bool
    default: false
    version_added: 0.23.0
"""

EXAMPLES = r"""
- name: Fail the health check
  quorum.kubeadm.balancer_mark:
    address: 192.0.2.12
  become: true
"""

RETURN = r"""
since:
  description: When it began to fail health checks, in seconds since the epoch.
  returned: success
  type: float
"""

import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import OUT_OF_SERVICE, close_connections, mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_api_server

ROOT = Path("/")


def main() -> None:
    """Entry point."""
    options = {"address": {"type": "str", "required": True}, "close": {"type": "bool", "default": False}}
    module = AnsibleModule(argument_spec=options, supports_check_mode=True)
    changed = not (ROOT / OUT_OF_SERVICE).exists()
    if not module.check_mode:
        with failing(module):
            mark(ROOT, module.params["address"], "maintenance")
            if module.params["close"] and (server := read_api_server(ROOT)):
                changed |= close_connections(server, run) > 0
    module.exit_json(changed=changed, since=time.time())


if __name__ == "__main__":
    main()
