# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a node or an etcd host to the address that it has now.

Runs one stage of a move. Each can be repeated, and always reports a change. The old files are copied to `/var/lib/quorum.kubeadm/backups`.
"""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import NoControlPlane, local_kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import address_move
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import RECORD


def run_stage(params: Mapping[str, Any], runner: Runner, root: Path) -> str:
    """Run a stage, and return the result `note`."""
    stage, moves, endpoints = params["stage"], params["moves"], params["etcd_endpoints"]
    components = [one for one in static_pods.COMPONENTS if endpoints or one != static_pods.ETCD]

    def wait_for(*awaited: str) -> None:
        for component in (one for one in awaited if static_pods.has(one, root)):
            static_pods.wait_up(component, [], static_pods.RESTARTING, root)

    if stage == "files":
        address_move.move_files(moves, components, params["cluster_configuration"], params["init_configuration"], runner, root)
        try:
            if endpoints:
                address_move.update_member(moves, etcd.asker(root), endpoints, root)
                wait_for(*components)
        except (Refused, static_pods.NotUp, OSError) as error:
            # The host may have other damage, which can be repaired only now. The later stages insist.
            return f"Not serving yet: {error}"
    elif stage == "member":
        address_move.update_member(moves, etcd.asker(root), endpoints, root)
        wait_for(static_pods.ETCD)
    elif stage == "cluster":
        address_move.update_cluster(moves, params["nodes"], local_kubectl(Deadline(RESTART), root))
    elif stage == "network":
        address_move.restart_network(moves, root)
    else:
        wait_for(*components)
        address_move.wait_for_serving_certificate(moves, root)
        step_records.clear(root / RECORD)
    return ""


def work(params: Mapping[str, Any], check_mode: bool, runner: Runner) -> dict[str, Any]:
    """Return the module's result."""
    return {"changed": True, "note": "" if check_mode else run_stage(params, runner, Path("/"))}


def main(module: AnsibleModule) -> None:
    answer(module, work, Refused, static_pods.NotUp, KubectlError, NoControlPlane)


STEP = ModuleStep(
    main,
    argument_spec={
        "stage": {"type": "str", "required": True, "choices": ["cluster", "files", "finish", "member", "network"]},
        "moves": {"type": "dict", "required": True},
        "etcd_endpoints": {"type": "list", "elements": "str", "default": []},
        **{name: {"type": "dict", "default": {}} for name in ("nodes", "cluster_configuration", "init_configuration")},
    },
    supports_check_mode=True,
)
