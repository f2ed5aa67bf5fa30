# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What running pods request of their nodes, and how long they stay on a lost one. The result does not grow with the number of pods."""

from __future__ import annotations

from typing import Iterable, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import amounts_of, occupies, pod_requests, tolerates
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

UNREACHABLE = "node.kubernetes.io/unreachable"
RESOURCES = ("cpu", "memory")
NAMED = 10
# From this priority on, the kubelet makes room for a pod by ending others.
CRITICAL = 2_000_000_000

Amounts = dict[str, int]


class Staying(TypedDict):
    """How many `pods` are evicted from a lost node after these `seconds`, and the first `names`."""

    seconds: int
    pods: int
    names: list[str]


class Load(TypedDict):
    """A node's resources, in thousandths of their units. `newest` has the last pods that a restarted kubelet admits, in that order."""

    free: Amounts
    movable: Amounts
    """The requests of the pods that a drain evicts."""
    static: dict[str, Amounts]
    newest: list[tuple[str, Amounts]]


class PodDemands(TypedDict):
    """`nodes` are by name."""

    tolerations: list[Staying]
    nodes: dict[str, Load]


def stays_for(pod: KubernetesObject) -> int | None:
    """Return the seconds for which a pod tolerates an unreachable node; None for ever. The first toleration that matches counts."""
    matching = (one for one in pod["spec"].get("tolerations", []) if tolerates([one], UNREACHABLE, "", "NoExecute"))
    return next((one.get("tolerationSeconds") for one in matching), 0)


def _relevant(amounts: Amounts) -> Amounts:
    return {name: amounts.get(name, 0) for name in RESOURCES}


def pod_demands(nodes: Iterable[KubernetesObject], pods: Iterable[KubernetesObject]) -> PodDemands:
    """Sum up the pods, in one pass."""
    loads = {
        one["metadata"]["name"]: Load(free=_relevant(amounts_of(one["status"].get("allocatable", {}))), movable=_relevant({}), static={}, newest=[])
        for one in nodes
    }
    staying: dict[int, list[str]] = {}
    by_age: dict[str, list[tuple[str, str, Amounts]]] = {}
    for pod in (one for one in pods if occupies(one) and one["spec"]["nodeName"] in loads):
        metadata, node, requests = pod["metadata"], pod["spec"]["nodeName"], _relevant(pod_requests(pod["spec"]))
        name, load = f"{metadata['namespace']}/{metadata['name']}", loads[node]
        load["free"] = {resource: free - requests[resource] for resource, free in load["free"].items()}
        if all(owner["kind"] not in ("DaemonSet", "Node") for owner in metadata.get("ownerReferences", ())):
            load["movable"] = {resource: amount + requests[resource] for resource, amount in load["movable"].items()}
        if "kubernetes.io/config.mirror" in metadata.get("annotations", {}):
            load["static"][metadata["name"].removesuffix(f"-{node}")] = requests
        elif any(requests.values()) and pod["spec"].get("priority", 0) < CRITICAL:
            by_age.setdefault(node, []).append((metadata["creationTimestamp"], name, requests))
        if (seconds := stays_for(pod)) is not None:
            staying.setdefault(seconds, []).append(name)
    for node, aged in by_age.items():
        loads[node]["newest"] = [(name, requests) for _created, name, requests in sorted(aged, key=lambda one: one[:2])[-NAMED:]]
    return PodDemands(tolerations=[Staying(seconds=key, pods=len(names), names=names[:NAMED]) for key, names in sorted(staying.items())], nodes=loads)
