# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply a remedy to the local etcd member.

Old data is moved to `before-repair-*` in etcd's data directory.
"""

from __future__ import annotations

from functools import partial
from pathlib import Path
from typing import Any, Callable, Mapping

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import EtcdutlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import member, pods, remedies, space

ROOT = Path("/")


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner, warn: Callable[[str], None], root: Path = ROOT) -> dict[str, Any]:
    """Apply the remedy."""
    remedy, own, deadline = params["remedy"], member.local(root), Deadline(params["timeout"])
    kept: list[str] = []
    problem = None
    if check_mode:
        return {"changed": True, "kept": kept}
    if remedy in ("resume", "restart"):
        problem = pods.resume_api_server(runner, root, restart=remedy == "restart")
    elif own is None:
        raise Refused(
            "etcd's data directory is unknown, because etcd.yaml is missing or does not name it: run `ansible-playbook quorum.kubeadm.repair` to see the cause"
        )
    elif remedy == "rebuild":
        kept, problem = remedies.rebuild(own, params["peers"], params["damaged"], params["disarm"], deadline, runner, root)
    elif remedy == "continue":
        kept, problem = remedies.continue_alone(own, params["cluster"], params["gone"], deadline, runner, root)
    elif remedy == "raise_quota":
        space.raise_quota(own, params["quota"], runner, root)
    elif remedy == "make_room":
        if warning := space.make_room(own, root, params["timeout"]):
            warn(warning)
    else:
        member.disarm(etcd.asker(root, 10), own.client_url, "CORRUPT")
    # No failure: it may have a second cause, which the next round finds.
    if problem:
        warn(f"the API server is not ready yet: {problem}")
    return {"changed": True, "kept": kept, **({"note": f"etcd's old data is in {' and '.join(kept)}"} if kept else {})}


def main(module: AnsibleModule) -> None:
    answer(module, partial(work, warn=module.warn), Refused, NotUp, etcd.EtcdError, EtcdutlError)


STEP = ModuleStep(
    main,
    argument_spec={
        "remedy": {"type": "str", "choices": ["rebuild", "continue", "make_room", "raise_quota", "disarm", "resume", "restart"], "required": True},
        "peers": {"type": "list", "elements": "str", "default": []},
        "damaged": {"type": "list", "elements": "str", "default": []},
        "disarm": {"type": "bool", "default": False},
        "cluster": {"type": "str", "default": ""},
        "gone": {"type": "list", "elements": "str", "default": []},
        "quota": {"type": "int", "default": 0},
        "timeout": {"type": "float", "default": 600},
    },
    supports_check_mode=True,
)
