# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the actions share that compare a living cluster with its description: their arguments, and what they gather from the hosts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Drift, Seen, compare

OPTIONS: dict[str, Any] = {
    "plan": {"type": "dict"},
    "cluster": {"type": "dict", "default": {}},
    "found_variable": {"type": "str", "default": "found"},
    "files_variable": {"type": "str", "default": "kubeadm_files"},
    "written_variable": {"type": "str", "default": "control_plane_files_written"},
}


def gathered(arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> Seen:
    """The plan, with all that was read of the cluster and of the plan's hosts."""
    # Dedicated etcd hosts have kubeadm's files too.
    plan = {**arguments["plan"], "nodes": {**arguments["plan"]["nodes"], **arguments["plan"].get("etcd_hosts", {})}}
    found = registered(task_vars, plan["nodes"], arguments["found_variable"], "node")
    return Seen(
        plan=plan,
        cluster=arguments["cluster"],
        found={host: value["node"] for host, value in found.items()},
        files=registered(task_vars, plan["nodes"], arguments["files_variable"], "files"),
        written=registered(task_vars, plan["nodes"], arguments["written_variable"], "results"),
    )


def compared(arguments: Mapping[str, Any], task_vars: Mapping[str, Any]) -> Drift:
    """Compare the plan with all that was read of the cluster and of the plan's hosts."""
    return compare(gathered(arguments, task_vars))
