#!/usr/bin/python
# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a gate once.

The script and its process group are killed when the time is up, or when the connection to Ansible closes.
"""

from __future__ import annotations

DOCUMENTATION = r"""
module: _gate_command
short_description: Internal. Run the command of a gate once
author: Quorum contributors (@quorum)
description: Runs a script with C(bash -e -o pipefail) on a control plane. E(KUBECONFIG) is the administrator's, directed to this host's API server.
options:
  script:
    description: The script. It is written to no disk.
    type: str
    required: true
  timeout:
    description: Seconds after which it is killed.
    type: float
    default: 600
  reads_only:
    description: Whether it also runs in check mode. Otherwise only its syntax is checked then.
    type: bool
    default: false
"""

EXAMPLES = r"""
# Only action plugins run this module.
"""

import signal
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.gate_command import attempt, check_syntax, with_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG


def main() -> None:
    """Entry point."""
    module = AnsibleModule(
        argument_spec={
            "script": {"type": "str", "required": True, "no_log": True},
            "timeout": {"type": "float", "default": 600},
            "reads_only": {"type": "bool", "default": False},
        },
        supports_check_mode=True,
    )
    given = module.params
    # Without pipelining there is a terminal, which hangs up when the run is killed. The script has to end then too.
    signal.signal(signal.SIGHUP, signal.default_int_handler)
    with failing(module):
        check_syntax(given["script"])
        server = read_control_plane().api_server
        kubeconfig = with_server(Path("/", ADMIN_KUBECONFIG).read_text(encoding="utf-8"), server.url)
        status, output = attempt(given["script"], kubeconfig, given["timeout"]) if given["reads_only"] or not module.check_mode else (0, "")
    module.exit_json(changed=False, status=status, output=output)


if __name__ == "__main__":
    main()
