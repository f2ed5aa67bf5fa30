# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let a control plane fail the health check of its load balancer.

Runs on a control plane. Its health reporter then says that the API server is out of service, until `node_serving` has found the node ready, or the host
reboots.
"""

from __future__ import annotations

import time
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.balancer import OUT_OF_SERVICE, close_connections, mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import read_api_server

ROOT = Path("/")


def main(module: AnsibleModule) -> None:
    changed = not (ROOT / OUT_OF_SERVICE).exists()
    if not module.check_mode:
        with failing(module):
            mark(ROOT, module.params["address"], "maintenance")
            if module.params["close"] and (server := read_api_server(ROOT)):
                changed |= close_connections(server, run) > 0
    module.exit_json(changed=changed, since=time.time())


STEP = ModuleStep(main, argument_spec={"address": {"type": "str", "required": True}, "close": {"type": "bool", "default": False}}, supports_check_mode=True)
