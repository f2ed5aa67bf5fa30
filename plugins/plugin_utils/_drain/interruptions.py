# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that says which applications a run will interrupt."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.interruptions import Interruption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import FAIL_JOBS, UPDATE_SYSTEM, YES, Procedure

SHOWN = 5
SHOWN_NODES = 3
# What no running pod misses: the controllers of the pod networks, and Longhorn's pod on each node.
UNNOTICED = ("Deployment kube-system/calico-kube-controllers", "Deployment kube-system/cilium-operator", "InstanceManager ")
DNS = "Deployment kube-system/coredns"


def questions(plan: Mapping[str, Any], procedure: Procedure, hosts: Collection[str]) -> dict[str, Any] | None:
    """The arguments of the module workload_info; None if no pod stops. Containers outlive a restart of the kubelet or of containerd, but not of the system."""
    nodes = [plan["visits"][host]["name"] for host in hosts if plan["visits"][host]["enters"] and not plan["visits"][host].get("keeps_pods")]
    if not nodes or not (plan["drains"] or plan["leaving"] or UPDATE_SYSTEM in procedure.words):
        return None
    first, fall_back = plan["replacement"]["first"], plan["replacement"]["fall_back"]
    return {"nodes": nodes, "drain": plan["drains"], "remove": bool(plan["leaving"]), "replace_first": first, "fall_back": fall_back}


def _fails_jobs(plan: Mapping[str, Any]) -> bool:
    return plan.get("words", {}).get(FAIL_JOBS) in YES


def _headings(plan: Mapping[str, Any]) -> dict[str, str]:
    removes, patience = bool(plan["leaving"]), plan["inputs"]["drain_job_timeout"] if plan["drains"] else 0
    awaited = f"Jobs that an eviction would fail for good; the run stops if they outlast cluster_drain_timeout (-e {FAIL_JOBS}=yes gives them up)"
    insists = plan["inputs"].get("drain_replace_first")
    given_up = f"Jobs that fail for good{f' unless they finish within {patience} s' if patience else ''} ({FAIL_JOBS})"
    return {
        "job_fails": given_up if _fails_jobs(plan) else awaited,
        "bound": "Bound to a node that is removed, and will not run again" if removes else "Bound to their node, and stopped until it is back",
        "no_place": f"No other node can run them, so they stay Pending{'' if removes else ' until theirs is back'}",
        "not_drained": "Stopped with their node, which is not drained",
        "unmanaged": "Without a controller, and not recreated",
        "single": "One replica, down until its replacement is ready",
        "replaceable": "One replica, down until its replacement is ready (cluster_drain_replace_first would keep it up)",
        "budget": "Their PodDisruptionBudget lets all pods go at once",
        "replaced_first": "One replica, kept up: its replacement starts first" if insists else "One replica, kept up if its replacement can start first",
        "job": f"Jobs, evicted unless they finish within {patience} s (cluster_drain_job_timeout)" if patience else "Jobs, stopped without time to finish",
        "empty_dir": "Data in emptyDir is lost",
    }


def _entry(one: Interruption) -> str:
    text = f"{one['workload']} on {abridged(one['nodes'], SHOWN_NODES)}"
    text += ": no ready pod remains" if one["down"] and one["cause"] in ("bound", "no_place", "not_drained") else ""
    return text + (f" ({one['reason']})" if one["reason"] and one["cause"] != "bound" else "")


def problems(found: Sequence[Interruption], plan: Mapping[str, Any]) -> list[Problem]:
    """Without a drain, nothing waits for a Job."""
    doomed = [one for one in found if one["cause"] == "job_fails" and not plan["drains"] and not _fails_jobs(plan)]
    advice = f"wait until it has finished, or add -e {FAIL_JOBS}=yes to give it up"
    return [Problem(one["workload"], f"would fail for good when {abridged(one['nodes'], SHOWN_NODES)} stops: {one['reason']}", advice) for one in doomed]


def lines(found: Sequence[Interruption], plan: Mapping[str, Any]) -> list[str]:
    """A few workloads for each cause, those that go down first."""
    noticed = [one for one in found if not one["workload"].startswith(UNNOTICED) and (one["down"] or one["workload"] != DNS)]
    said = []
    for cause, heading in _headings(plan).items():
        group = sorted((one for one in noticed if one["cause"] == cause), key=lambda one: not one["down"])
        said += [f"  {heading}:", *(f"    {_entry(one)}" for one in group[:SHOWN])] if group else []
        said += [f"    and {len(group) - SHOWN} more (all are in the output of -v and in the result file)"] if len(group) > SHOWN else []
    return ["Interruptions:", *said] if said else []
