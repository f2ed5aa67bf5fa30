# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop the drain of each node: pods without a controller, and pods that a PodDisruptionBudget protects, with the nodes that could take them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import islice
from typing import Any, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import controller, is_ready, leaves, lost_for_ever
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.operators import hears_evictions, is_machine, is_stuck
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Needs, Placement, is_instance_manager, occupies
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import strict_budgets
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

HOSTNAME = "kubernetes.io/hostname"
# A list of all would grow with the pods times the nodes.
ENOUGH_DESTINATIONS = 20


class ProtectedPods(TypedDict):
    """The pods of one PodDisruptionBudget on one node."""

    budget: str
    """Its namespace and name."""
    node: str
    ready: int
    spare: int
    """How many pods the budget lets be missing when all of them are healthy."""
    destinations: list[str]
    """The nodes that the scheduler could choose for their replacements while this node is cordoned; at most ENOUGH_DESTINATIONS."""
    pinned: bool
    """Whether their nodeSelector names this node, or their node affinity or volumes allow no other."""
    operated: bool
    """Whether the budget has a controller, which may change it during the drain."""
    released: bool
    """Whether their operator is expected to lift a budget that allows no eviction, at the cordon or when an eviction is requested."""
    skewed: bool
    """Whether topology spread constraints keep so many replacements Pending that the budget lets no further pod go."""
    reason: str
    """Why there is no destination, or why they are skewed, in the scheduler's words."""


class DrainFacts(TypedDict):
    """What a plan has to know of pods before nodes are drained."""

    unmanaged: dict[str, list[str]]
    """The pods without a controller, by node."""
    protected: list[ProtectedPods]


class _Pod(NamedTuple):
    needs: Needs
    ready: bool
    owner: Mapping[str, Any]
    pinned: bool


def _is_pinned(spec: Mapping[str, Any], needs: Needs, placement: Placement) -> bool:
    """Another nodeSelector that only one node happens to match is no sign that the pod has data there."""
    judged = needs if "nodeAffinity" in spec.get("affinity", {}) else needs._replace(selected=needs.with_volumes)
    return HOSTNAME in spec.get("nodeSelector", {}) or placement.is_bound(judged)


def may_switch_over(budgets: Iterable[KubernetesObject]) -> set[str]:
    """Return the uids of the controllers with just one budget that allows no eviction. A second one means that the replicas are not well."""
    owners = Counter((controller(budget) or {}).get("uid") for budget in budgets if strict_budgets([budget]))
    return {uid for uid, count in owners.items() if uid and count == 1}


def _switches_over(budget: KubernetesObject, pods: Sequence[_Pod], ready_on: Mapping[str, set[str]]) -> bool:
    """CloudNativePG's budget covers only the primary, and that role goes to an instance on another node."""
    uid = (controller(budget) or {}).get("uid", "")
    return len(pods) == 1 and pods[0].ready and pods[0].owner.get("uid") == uid and len(ready_on.get(uid, ())) > 1


def _is_moved(budget: KubernetesObject, pod: _Pod, webhooks: Collection[str], stuck: Collection[str]) -> bool:
    """KubeVirt migrates a machine, and Strimzi restarts a broker, when its eviction is requested. Their budgets only keep the API server from doing it."""
    if is_machine(pod.owner.get("kind", ""), pod.owner.get("apiVersion", "")):
        return pod.owner["uid"] not in stuck and pod.owner["uid"] == (controller(budget) or {}).get("uid")
    status = budget.get("status", {})
    is_whole = status.get("currentHealthy", 0) >= status.get("expectedPods", 0)
    return is_whole and bool(budget["metadata"].get("ownerReferences")) and hears_evictions(pod.owner, webhooks)


def _protected(budget: KubernetesObject, there: Sequence[_Pod], spare: int, placement: Placement, switches_over: bool, moved: bool) -> ProtectedPods:
    needs, operated = [pod.needs for pod in there], controller(budget) is not None
    ready = [pod.needs for pod in there if pod.ready]
    pending, skewed = placement.rehearse(ready if 0 < spare < len(ready) else [], spare)
    if operated or not spare:
        # Such a budget waits for an operator rather than for replacements. It is hopeless only if the application may use no other node.
        needs = [one._replace(with_volumes=one.selected, requests={}, ports=[], anti_affinity=[]) for one in needs]
    destinations = dict.fromkeys(name for one in needs for name in islice(placement.destinations(one), ENOUGH_DESTINATIONS))
    return ProtectedPods(
        budget=f"{budget['metadata']['namespace']}/{budget['metadata']['name']}",
        node=needs[0].node,
        ready=sum(pod.ready for pod in there),
        spare=spare,
        destinations=list(destinations)[:ENOUGH_DESTINATIONS],
        pinned=all(pod.pinned for pod in there),
        operated=operated,
        released=switches_over or (moved and bool(destinations)) or all(pod.ready and is_instance_manager(pod.owner) for pod in there),
        skewed=skewed,
        reason=placement.explain(pending[0], skewed=True) if skewed else "" if destinations else placement.explain(needs[0]),
    )


def read_drain_facts(
    nodes: Sequence[KubernetesObject],
    pods: Iterable[KubernetesObject],
    budgets: Iterable[KubernetesObject],
    obstacles_only: bool = False,
    volumes: Iterable[KubernetesObject] = (),
    *,
    webhooks: Collection[str] = (),
    machines: Iterable[KubernetesObject] = (),
) -> DrainFacts:
    """Read the Nodes, and the Pods and PodDisruptionBudgets of all namespaces. `obstacles_only` leaves out the pods that their budget lets go.

    `webhooks` are the names of those for evictions, and `machines` are KubeVirt's VirtualMachineInstances.
    """
    stuck = {machine["metadata"]["uid"] for machine in machines if is_stuck(machine)}
    placement, budgets = Placement(nodes, volumes), list(budgets)
    unmanaged: dict[str, list[str]] = {}
    evicted: dict[str, _Pod] = {}
    ready_on: dict[str, set[str]] = {uid: set() for uid in may_switch_over(budgets)}
    for pod in filter(occupies, pods):
        needs = placement.add(pod)
        kept = _Pod(needs, is_ready(pod), controller(pod) or {}, _is_pinned(pod["spec"], needs, placement))
        if leaves(pod):
            evicted[kept.needs.name] = kept
            if kept.ready and kept.owner.get("uid") in ready_on:
                ready_on[kept.owner["uid"]].add(kept.needs.node)
            for name in lost_for_ever([pod]):
                unmanaged.setdefault(kept.needs.node, []).append(name)
    protected = []
    for budget in budgets:
        covered = [evicted[one.name] for one in placement.pods(budget["metadata"]["namespace"], budget["spec"].get("selector")) if one.name in evicted]
        by_node: dict[str, list[_Pod]] = {}
        for kept in covered:
            by_node.setdefault(kept.needs.node, []).append(kept)
        status = budget.get("status", {})
        spare = max(0, status.get("expectedPods", 0) - status.get("desiredHealthy", 0))
        moved = not spare and all(_is_moved(budget, pod, webhooks, stuck) for pod in covered)
        protected += [
            _protected(budget, there, spare, placement, _switches_over(budget, covered, ready_on), moved)
            for there in by_node.values()
            if not obstacles_only or strict_budgets([budget]) or sum(one.ready for one in there) > spare
        ]
    return DrainFacts(unmanaged=unmanaged, protected=protected)
