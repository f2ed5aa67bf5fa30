# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a member's damaged manifests, certificates, keys and kubeconfigs.

Copies shared keys from peers, issues certificates and kubeconfigs, and lets kubeadm render manifests and the kubelet's files. Needs no API server.
"""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import ARGUMENTS, NODE_ARGUMENTS, described
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files import restarts
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.remedy import Host, Remedy, offer

ROOT = Path("/")


def repair(params: Mapping[str, Any], check_mode: bool, runner: Runner, root: Path = ROOT) -> dict[str, Any]:
    """Write or restart."""
    work, offers = params["work"], [json.loads(base64.b64decode(one)) for one in params["offers"]]
    remedy = Remedy(Host(described(params), runner, root), work["etcd"], offers, work["names"])
    if check_mode:
        return {"changed": bool(remedy.faults()), "note": ""}
    restarted: list[str] = []
    notes = []
    if params["state"] == "written":
        if params["documents"]:
            remedy.write_described(work["described"], {file["path"]: file["content"] for file in json.loads(base64.b64decode(params["documents"]))})
        remedy.run()
        if remedy.written:
            notes = [f"replaced {', '.join(remedy.written)}; any old content is in {backups.DIRECTORY / backups.BACKUPS}", *remedy.notes]
    # A repaired manifest can name a further damaged file. Until the next round has replaced that, a running process may have the only good copy.
    if not any(fault["needed"] for fault in remedy.faults()):
        if params["state"] == "written":
            notes += restarts.start_stopped(runner, root)
        else:
            restarted, notes = restarts.restart_running(work["api_servers"], work["members"], runner, root)
    return {"changed": bool(remedy.written or restarted), "note": "\n".join([*([f"restarted {', '.join(restarted)}"] if restarted else []), *notes])}


def main(module: AnsibleModule) -> None:
    if module.params["state"] == "offered":
        # As one word: Ansible would render templates in the files, and hide every part of a secret structure wherever it occurs in a message.
        made = offer(Host(described(module.params), run, ROOT), module.params["work"])
        module.exit_json(changed=False, offer=base64.b64encode(json.dumps(made).encode()).decode())
    answer(module, repair, NotUp, Refused)


STEP = ModuleStep(
    main,
    argument_spec={
        **ARGUMENTS,
        **NODE_ARGUMENTS,
        "state": {"type": "str", "choices": ["offered", "written", "restarted"], "required": True},
        "work": {"type": "dict", "required": True},
        "offers": {"type": "list", "elements": "str", "default": [], "no_log": True},
        "documents": {"type": "str", "no_log": True},
    },
    supports_check_mode=True,
)
