# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop the drain of each node: pods without a controller, and pods that a PodDisruptionBudget protects, with the nodes that could take them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import islice
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state import MAINTENANCE, strict_budgets
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_drain import CORDONED_BY, controller, is_ready, leaves, lost_for_ever
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects

HOSTNAME = "kubernetes.io/hostname"
CORDON = "node.kubernetes.io/unschedulable"
# The taints by which the control plane keeps pods from a node that is down.
DOWN = ("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")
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
    """Whether their nodeSelector names this node."""
    operated: bool
    """Whether the budget has a controller, which may change it during the drain."""


class DrainFacts(TypedDict):
    """What a plan has to know of pods before nodes are drained."""

    unmanaged: dict[str, list[str]]
    """The pods without a controller, by node."""
    protected: list[ProtectedPods]


def _tolerates(tolerations: Iterable[Mapping[str, Any]], taint: Mapping[str, Any]) -> bool:
    """ToleratesTaint in k8s.io/api/core/v1/toleration.go; an operator other than Equal counts as a match."""
    return any(
        one.get("effect", "") in ("", taint["effect"])
        and one.get("key", "") in ("", taint["key"])
        and (one.get("operator", "Equal") != "Equal" or one.get("value", "") == taint.get("value", ""))
        for one in tolerations
    )


def _accepts(node: KubernetesObject, pod: KubernetesObject) -> bool:
    """Tell whether taints and nodeSelector let a pod's replacement onto a node. Affinity and resources are left to the scheduler."""
    metadata, spec = node["metadata"], node.get("spec", {})
    annotations = metadata.get("annotations", {})
    # A node that an interrupted run has left out of service is put back first.
    passing = (CORDON, *(DOWN if MAINTENANCE in annotations else ()))
    taints = [taint for taint in spec.get("taints", []) if taint["effect"] != "PreferNoSchedule" and taint["key"] not in passing]
    if metadata["name"] == pod["spec"]["nodeName"] or (spec.get("unschedulable") and CORDONED_BY not in annotations):
        taints.append({"key": CORDON, "effect": "NoSchedule"})
    selected = selects({"matchLabels": pod["spec"].get("nodeSelector", {})}, metadata.get("labels", {}))
    return selected and all(_tolerates(pod["spec"].get("tolerations", []), taint) for taint in taints)


def _destinations(nodes: Iterable[KubernetesObject], pods: Sequence[KubernetesObject]) -> list[str]:
    return list(islice((node["metadata"]["name"] for node in nodes if any(_accepts(node, pod) for pod in pods)), ENOUGH_DESTINATIONS))


def can_move(pod: KubernetesObject, nodes: Iterable[KubernetesObject]) -> bool:
    """Tell whether any node accepts a pod's replacement while its own node is cordoned."""
    return any(_accepts(node, pod) for node in nodes)


def _candidates(selector: Mapping[str, Any] | None, by_label: Mapping[object, list[KubernetesObject]]) -> list[KubernetesObject]:
    """Return the pods that have the selector's rarest label: comparing each budget with each pod of its namespace takes too long."""
    return min((by_label.get(label, []) for label in (None, *(selector or {}).get("matchLabels", {}).items())), key=len)


def _essentials(pod: KubernetesObject) -> KubernetesObject:
    """Return what is read of a pod afterwards: whole pods of a large cluster take gigabytes."""
    spec = {name: pod["spec"][name] for name in ("nodeName", "nodeSelector", "tolerations") if name in pod["spec"]}
    ready = [one for one in pod.get("status", {}).get("conditions", []) if one["type"] == "Ready"]
    return {"metadata": {"labels": pod["metadata"].get("labels", {})}, "spec": spec, "status": {"conditions": ready}}


def read_drain_facts(
    nodes: Sequence[KubernetesObject], pods: Iterable[KubernetesObject], budgets: Iterable[KubernetesObject], obstacles_only: bool = False
) -> DrainFacts:
    """Read the Nodes, and the Pods and PodDisruptionBudgets of all namespaces. `obstacles_only` leaves out the pods that their budget lets go."""
    unmanaged: dict[str, list[str]] = {}
    # By namespace and label; all pods of a namespace are under None.
    index: dict[str, dict[object, list[KubernetesObject]]] = {}
    for pod in pods:
        if leaves(pod) and pod["spec"].get("nodeName") and not pod["metadata"].get("deletionTimestamp"):
            kept, by_label = _essentials(pod), index.setdefault(pod["metadata"]["namespace"], {})
            for label in (None, *kept["metadata"]["labels"].items()):
                by_label.setdefault(label, []).append(kept)
            for name in lost_for_ever([pod]):
                unmanaged.setdefault(pod["spec"]["nodeName"], []).append(name)
    protected = []
    for budget in budgets:
        metadata, status = budget["metadata"], budget.get("status", {})
        by_node: dict[str, list[KubernetesObject]] = {}
        for pod in _candidates(budget["spec"].get("selector"), index.get(metadata["namespace"], {})):
            if selects(budget["spec"].get("selector"), pod["metadata"].get("labels", {})):
                by_node.setdefault(pod["spec"]["nodeName"], []).append(pod)
        spare = max(0, status.get("expectedPods", 0) - status.get("desiredHealthy", 0))
        is_strict = bool(strict_budgets([budget]))
        protected += [
            ProtectedPods(
                budget=f"{metadata['namespace']}/{metadata['name']}",
                node=name,
                ready=sum(map(is_ready, there)),
                spare=spare,
                destinations=_destinations(nodes, there),
                pinned=all(HOSTNAME in pod["spec"].get("nodeSelector", {}) for pod in there),
                operated=controller(budget) is not None,
            )
            for name, there in by_node.items()
            if not obstacles_only or is_strict or sum(map(is_ready, there)) > spare
        ]
    return DrainFacts(unmanaged=unmanaged, protected=protected)
