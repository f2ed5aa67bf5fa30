# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Track the old control plane endpoint on a host while it is replaced.

A change of the endpoint overwrites the files that name the old one. The record in `/var/lib/quorum.kubeadm/endpoint-change.json` tells the next run what an
interrupted one has still to remove.
"""

from __future__ import annotations

from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.clients import connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import release
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.backups import keep_copy
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import ENDPOINT_RECORD


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = Path("/")) -> bool:
    """Bring the host into the state; return whether that changed it."""
    path = root / ENDPOINT_RECORD
    there = step_records.load(path, strict=True)
    if params["state"] == "unused":
        if not check_mode and (users := last_problem(lambda: ", ".join(connected(params["peers"], root)), Deadline(params["timeout"]), 1.0)):
            raise Refused(f"the old endpoint stays, since it still has connections from {users}: point them at the new one, or restart them")
        return False
    if params["state"] == "disconnected":
        words = ["ss", "--tcp", "--numeric", "--no-header", *([] if check_mode else ["--kill"]), "state", "established", "src"]
        return bool("".join(runner([*words, peer]).stdout for peer in params["peers"]))
    wanted = params["record"] if params["state"] == "recorded" else None
    if wanted == there or check_mode:
        return bool(wanted != there)
    if wanted is None:
        for address in there["virtual"]:
            release(address, runner)
        step_records.clear(path)
    else:
        keep_copy(root / "etc/hosts")
        step_records.store(path, wanted)
    return True


def main(module: AnsibleModule) -> None:
    with failing(module):
        changed = work(module.params, module.check_mode, run)
    module.exit_json(changed=changed, path=f"/{ENDPOINT_RECORD}")


STEP = ModuleStep(
    main,
    argument_spec={
        "state": {"type": "str", "choices": ["recorded", "unused", "disconnected", "absent"], "required": True},
        "record": {"type": "dict", "default": {}},
        "peers": {"type": "list", "elements": "str", "default": []},
        "timeout": {"type": "float", "default": 30},
    },
    supports_check_mode=True,
)
