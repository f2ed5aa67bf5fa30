# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which dry runs a plan calls for, and which of their results refuse it."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.obstacles import Obstacle, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import IGNORE_ADMISSION

WAY_OUT = f"To go on regardless, add -e {IGNORE_ADMISSION}=yes. Evicted pods that cannot be replaced then stay down."


def _health_check_image(plan: Mapping[str, Any], hosts: Collection[str]) -> str:
    for host, visit in plan["upgrade"]["nodes"].items() if plan["upgrade"] else ():
        if host in hosts and host in plan["nodes"] and visit["mode"] == "apply":
            ignored = {name.lower() for name in plan["nodes"][host]["upgrade_configuration"].get("ignorePreflightErrors", [])}
            return "" if ignored & {"all", "createjob"} else str(plan["nodes"][host]["sandbox_image"])
    return ""


def questions(plan: Mapping[str, Any], hosts: Collection[str], objects: Sequence[str]) -> dict[str, Any]:
    """The arguments of the module admission_info, for a run that visits these hosts, and writes these objects from a control plane."""
    visits = [plan["visits"][host] for host in hosts if plan["visits"][host]["enters"]]
    return {
        "nodes": [visit["name"] for visit in visits if not visit.get("keeps_pods")],
        # A node that is removed loses its pods with or without a drain.
        "drain": plan["drains"] or bool(plan["leaving"]),
        "joining": [] if hosts else [plan["nodes"][host]["name"] for host in plan["joining"] if host in plan["nodes"]],
        "leaving": [plan["visits"][host]["name"] for host in plan["leaving"]] if hosts else [node["name"] for node in plan["stale_nodes"]],
        "objects": list(objects) if any(visit["control_plane"] for visit in visits) else [],
        "health_check_image": _health_check_image(plan, hosts),
    }


def verdict(obstacles: Sequence[Obstacle], ignored: bool, continues: bool) -> tuple[list[Problem], list[str]]:
    """The problems and the warnings. A run that `continues` is not refused: a webhook may wait for just the node that it has to return to service."""
    refusing = [one for one in obstacles if one["certain"] and not ignored and not continues]
    warnings = [f"{subjects}: {problem}." for subjects, problem, _advice in grouped(one for one in obstacles if one not in refusing)]
    return [Problem(*row) for row in grouped(refusing)], warnings
