# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop a drain, found before the first node is touched."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain_facts import ENOUGH_DESTINATIONS, DrainFacts, ProtectedPods
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Budget
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import DESPITE_BUDGETS, EVICT_UNMANAGED, SKIP_DRAIN
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

SHOWN_PODS = 10
SPREAD_ADVICE = (
    "a cordoned node still counts for their topologySpreadConstraints: write `nodeTaintsPolicy: Honor` there, with a minDomains that the other nodes "
    "satisfy, or `whenUnsatisfiable: ScheduleAnyway`; or let the budget allow {ready} unavailable pods"
)


def _facts(situation: Situation) -> DrainFacts | None:
    """None where cluster_info was not asked for them."""
    return cast(Mapping[str, Any], situation.request.cluster or {}).get("drain_facts")


def check_unmanaged_pods(situation: Situation, emptied: Sequence[Host]) -> Iterator[Problem]:
    """Pods without a controller are gone for good once their node is drained or removed."""
    facts = _facts(situation)
    for host in emptied if facts and not situation.said(EVICT_UNMANAGED) else ():
        pods = facts["unmanaged"].get(host.name, []) if facts else []
        if pods:
            more = [f"{len(pods) - SHOWN_PODS} more"] if len(pods) > SHOWN_PODS else []
            yield Problem(
                host.host,
                f"has pods without a controller, which nothing would recreate after their eviction: {listed([*pods[:SHOWN_PODS], *more])}",
                f"delete them or give them a controller, or add -e {EVICT_UNMANAGED}=yes to evict them",
            )


def _without_destination(situation: Situation, drained: Sequence[Host]) -> Iterator[tuple[Host, ProtectedPods]]:
    """A budget lets only so many pods go until replacements are ready, and these need another node."""
    facts, living = _facts(situation), situation.request.cluster
    if facts is None or living is None or "joins first" in situation.request.procedure.aspects:
        return
    returning = [situation.hosts[host].name for host in situation.left_in_maintenance]
    usable = {node["name"] for node in living["nodes"] if node["ready"] or node["name"] in returning} - {host.name for host in situation.leaving}
    hosts = {host.name: host for host in drained}
    for pods in facts["protected"]:
        # An operator changes such a budget when the node is cordoned.
        if (situation.said(DESPITE_BUDGETS) and not pods["spare"]) or pods.get("released"):
            continue
        has_nowhere = usable.isdisjoint(pods["destinations"]) and len(pods["destinations"]) < ENOUGH_DESTINATIONS
        if pods["node"] in hosts and pods["ready"] > pods["spare"] and (has_nowhere or pods.get("skewed")):
            yield hosts[pods["node"]], pods


def _may_be_released(situation: Situation, host: Host, pods: ProtectedPods) -> bool:
    """Rook's budget lets one OSD go, and is then replaced by budgets that let the others of its node go too."""
    if pods.get("skewed"):
        return pods["operated"]
    return bool(pods.get("pinned") and (pods["operated"] or pods["spare"]) and host not in situation.leaving)


def _allowance(pods: ProtectedPods) -> str:
    return f"PodDisruptionBudget {pods['budget']} lets {pods['spare']} of its {pods['ready']} pods there be evicted"


def check_destinations(situation: Situation, drained: Sequence[Host]) -> Iterator[Problem]:
    """Pods that their budget keeps for good. Pinned ones often hold data, which only the budget protects, so the advice does not bypass it."""
    movable = f"add or uncordon a node, or relax the budget; or add -e {SKIP_DRAIN}=yes, which drains no node and interrupts the pods where they are"
    pinned = "their nodeSelector, affinity or volumes bind them to this node, so move or retire them by the application's own means, or relax the budget"
    for host, pods in _without_destination(situation, drained):
        if not _may_be_released(situation, host, pods):
            wrong = f"cannot be drained: {_allowance(pods)}, and no other node can run their replacements"
            wrong += f" ({pods['reason']})" if pods.get("reason") else ""
            advice = SPREAD_ADVICE.format(ready=pods["ready"]) if pods.get("skewed") else pinned if pods.get("pinned") else movable
            yield Problem(host.host, wrong, advice)


def strict_budgets(situation: Situation, drained: Sequence[Host]) -> list[Budget]:
    """The budgets that allow no eviction now, and have a pod on a node that is drained; not those that an operator lifts during the drain."""
    facts, living = _facts(situation), situation.request.cluster
    names = {host.name for host in drained if host.in_run and not situation.said(SKIP_DRAIN)}
    strict = living["strict_budgets"] if living and names else []
    if facts is None:
        return strict
    concerned = {pods["budget"] for pods in facts["protected"] if pods["node"] in names and not pods.get("released")}
    return [budget for budget in strict if f"{budget['namespace']}/{budget['name']}" in concerned]


def warn_of_budgets(situation: Situation, drained: Sequence[Host]) -> Iterator[str]:
    """Such a budget may allow an eviction by the time that its node is drained. An upgrade, which is not left half done, refuses it."""
    for budget in strict_budgets(situation, drained) if not situation.request.procedure.replaces_packages else ():
        yield (
            f"PodDisruptionBudget {budget['namespace']}/{budget['name']} allows no eviction now ({budget['healthy']} pods are healthy, {budget['required']} "
            "are required). If that persists, the drain of a node with one of its pods fails after cluster_drain_timeout."
        )
    for host, pods in _without_destination(situation, drained):
        if _may_be_released(situation, host, pods) and (pods.get("skewed") or not pods["operated"]):
            why = "their topologySpreadConstraints keep the replacements Pending" if pods.get("skewed") else "they can run on no other node"
            yield f"{host.host}: {_allowance(pods)}, and {why}. Unless an operator changes the budget, the drain fails after cluster_drain_timeout."
