# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether another node can run a pod's replacement, and if not, why, in the scheduler's words.

Where in doubt, it can: pod affinity, devices and the anti-affinity of other pods are left to the scheduler. Topology spread depends on the pods that
leave together, so only `rehearse` judges it.
A set of nodes is an int with one bit for each node, because there is such a set for each of tens of thousands of pods.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import accumulate
from math import ceil
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.local_volumes import NodeIndex
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import CORDONED_BY, controller
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.topology_spread import Constraint, Spread, strict_constraints
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.quantities import quantity

CORDON = "node.kubernetes.io/unschedulable"
# The taints by which the control plane keeps pods from a node that is down.
DOWN = ("node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable")
REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
ANY_ADDRESS = "0.0.0.0"

UNSCHEDULABLE = "node(s) were unschedulable"
TAINTS = "node(s) had untolerated taint(s)"
SELECTOR = "node(s) didn't match Pod's node affinity/selector"
PORTS = "node(s) didn't have free ports for the requested pod ports"
VOLUME = "node(s) didn't match PersistentVolume's node affinity"
ANTI_AFFINITY = "node(s) didn't match pod anti-affinity rules"
SPREAD = "node(s) didn't match pod topology spread constraints"
NO_DOMAIN = f"{SPREAD} (missing required label)"


class Needs(NamedTuple):
    """What is kept of a pod: whole pods of a large cluster take gigabytes."""

    name: str
    """With its namespace."""
    node: str
    namespace: str
    labels: Mapping[str, str]
    priority: int
    requests: dict[str, int]
    ports: list[tuple[str, int, str]]
    """Protocol, host port and address."""
    anti_affinity: list[Mapping[str, Any]]
    tolerates_cordon: bool
    tolerated: int
    selected: int
    with_volumes: int
    in_doubt: bool
    """Whether it has a required pod affinity or topology spread, which `places` does not judge."""
    spread: Sequence[Constraint] = ()


class Rehearsal(NamedTuple):
    """What topology spread constraints do to the drain of a node."""

    pending: list[Needs]
    """The pods whose replacements they keep Pending."""
    blocks: bool
    """Whether so many replacements are Pending that the other pods may not leave."""


@cache
def _thousandths(text: str) -> int:
    return ceil(quantity(text) * 1000)


def amounts_of(resources: Mapping[str, str]) -> dict[str, int]:
    return {name: _thousandths(text) for name, text in resources.items()}


def _requested(holder: Mapping[str, Any]) -> dict[str, int]:
    return amounts_of(holder.get("resources", {}).get("requests", {}))


def _sum(first: Mapping[str, int], second: Mapping[str, int]) -> dict[str, int]:
    return {**first, **{name: first.get(name, 0) + amount for name, amount in second.items()}}


def _is_sidecar(container: Mapping[str, Any]) -> bool:
    return container.get("restartPolicy") == "Always"


def pod_requests(spec: Mapping[str, Any]) -> dict[str, int]:
    """An init container runs beside the sidecars before it; the containers run beside all sidecars."""
    running: dict[str, int] = {}
    stages = []
    for container in spec.get("initContainers", []):
        stages.append(_sum(running, _requested(container)))
        running = stages[-1] if _is_sidecar(container) else running
    for container in spec.get("containers", []):
        running = _sum(running, _requested(container))
    for stage in stages:
        running = {**running, **{name: max(amount, running.get(name, 0)) for name, amount in stage.items()}}
    return _sum({**running, **_requested(spec)}, amounts_of({"pods": "1", **spec.get("overhead", {})}))


def host_ports(spec: Mapping[str, Any]) -> list[tuple[str, int, str]]:
    """Return the protocol, number and address of each port that a pod takes of its node."""
    containers = [*filter(_is_sidecar, spec.get("initContainers", [])), *spec.get("containers", [])]
    ports = (port for container in containers for port in container.get("ports", []) if port.get("hostPort"))
    return [(port.get("protocol", "TCP"), port["hostPort"], port.get("hostIP", ANY_ADDRESS)) for port in ports]


def tolerates(tolerations: Iterable[Mapping[str, Any]], key: str, value: str, effect: str) -> bool:
    """ToleratesTaint in k8s.io/api/core/v1/toleration.go; an operator other than Equal counts as a match."""
    return any(
        one.get("effect", "") in ("", effect) and one.get("key", "") in ("", key) and (one.get("operator", "Equal") != "Equal" or one.get("value", "") == value)
        for one in tolerations
    )


def _namespaces(term: Mapping[str, Any], own: str) -> list[str | None]:
    """None stands for all. The labels of namespaces are not read, so any other namespaceSelector adds none."""
    if term.get("namespaceSelector") == {}:
        return [None]
    return term.get("namespaces") or ([] if "namespaceSelector" in term else [own])


def _repels_itself(term: Mapping[str, Any], needs: Needs) -> bool:
    return not {None, needs.namespace}.isdisjoint(_namespaces(term, needs.namespace)) and selects(term.get("labelSelector"), needs.labels)


def runs_alone(needs: Needs) -> bool:
    """Tell whether no node takes two such pods."""
    return bool(needs.ports) or any(_repels_itself(term, needs) for term in needs.anti_affinity)


def is_instance_manager(owner: Mapping[str, Any]) -> bool:
    """Longhorn itself puts such a pod on each node, with a budget that it deletes when the node is cordoned and its volumes are safe."""
    return bool(owner.get("kind") == "InstanceManager" and owner.get("apiVersion", "").startswith("longhorn.io/"))


def occupies(pod: KubernetesObject) -> bool:
    """Tell whether a pod has a node, and is not about to give it up."""
    ended = pod.get("status", {}).get("phase") in ("Succeeded", "Failed")
    return bool(pod["spec"].get("nodeName")) and not ended and not pod["metadata"].get("deletionTimestamp")


class Placement:
    """The nodes, with what runs on them. Add all pods before the first question. Pods of a lower priority are in nobody's way, as they are preempted."""

    def __init__(self, nodes: Iterable[KubernetesObject], volumes: Iterable[KubernetesObject] = (), pods: Iterable[KubernetesObject] = ()) -> None:
        self.labels: dict[str, Mapping[str, str]] = {}
        self._allocatable: dict[str, dict[str, int]] = {}
        self._bit: dict[str, int] = {}
        self._cordoned = 0
        self._tainted: dict[tuple[str, str, str], int] = defaultdict(int)
        for node in nodes:
            self._add_node(node)
        self._names, self._all, self._index = list(self._bit), self.bits(self._bit), NodeIndex(self.labels)
        self._resources = {name for amounts in self._allocatable.values() for name in amounts}
        # Answers, by their question: the pods of a workload all ask the same.
        self._known: dict[object, int] = {}
        self._rivals: dict[object, tuple[int, Counter[str]]] = {}
        self._spreads: dict[object, tuple[Spread, Counter[str]]] = {}
        self._by_room: dict[object, tuple[list[int], list[int]]] = {}
        self._claims = {
            (spec["claimRef"].get("namespace"), spec["claimRef"].get("name")): self._selected(spec.get("nodeAffinity", {}).get("required"))
            for spec in (volume["spec"] for volume in volumes if volume.get("status", {}).get("phase") == "Bound")
            if "claimRef" in spec
        }
        self._used: dict[str, dict[int, dict[str, int]]] = defaultdict(dict)
        self._listening: dict[tuple[str, int], dict[tuple[str, int], int]] = defaultdict(lambda: defaultdict(int))
        # By label and by namespace; all pods are under None.
        self._labelled: dict[object, list[Needs]] = defaultdict(list)
        for pod in filter(occupies, pods):
            self.add(pod)

    def _add_node(self, node: KubernetesObject) -> None:
        name, spec, annotations = node["metadata"]["name"], node.get("spec", {}), node["metadata"].get("annotations", {})
        bit = self._bit.setdefault(name, 1 << len(self._bit))
        self.labels[name], self._allocatable[name] = node["metadata"].get("labels", {}), amounts_of(node.get("status", {}).get("allocatable", {}))
        # A node that an interrupted run has left out of service is put back first, unless it is suspended.
        passing = (CORDON, *(DOWN if MAINTENANCE in annotations else ()))
        self._cordoned |= bit if spec.get("unschedulable") and (CORDONED_BY not in annotations or SUSPENDED in annotations) else 0
        for taint in spec.get("taints", []):
            if taint["effect"] != "PreferNoSchedule" and taint["key"] not in passing:
                self._tainted[taint["key"], taint.get("value", ""), taint["effect"]] |= bit

    def bits(self, names: Iterable[str]) -> int:
        """Return the set of these nodes."""
        return sum(self._bit.get(name, 0) for name in set(names))

    def _members(self, nodes: int) -> Iterator[str]:
        while nodes:
            yield self._names[(nodes & -nodes).bit_length() - 1]
            nodes &= nodes - 1

    def _matching(self, key: str, operator: str, *values: str) -> int:
        question = (key, operator, values)
        if question not in self._known:
            self._known[question] = self.bits(self._index.matching({"key": key, "operator": operator, "values": values or None}))
        return self._known[question]

    def _selected(self, selector: Mapping[str, Any] | None) -> int:
        found = 0 if selector else self._all
        for term in (selector or {}).get("nodeSelectorTerms", []):
            requirements = [*term.get("matchExpressions", []), *term.get("matchFields", [])]
            nodes = self._all if requirements else 0
            for one in requirements:
                nodes &= self._matching(one["key"], one["operator"], *one.get("values", []))
            found |= nodes
        return found

    def _tolerated(self, tolerations: Iterable[Mapping[str, Any]]) -> int:
        question = repr(tolerations)
        if question not in self._known:
            self._known[question] = self._all
            for taint, nodes in self._tainted.items():
                self._known[question] &= self._all if tolerates(tolerations, *taint) else ~nodes
        return self._known[question]

    def needs(self, pod: KubernetesObject) -> Needs:
        """Return what a pod asks of a node."""
        spec, namespace, affinity = pod["spec"], pod["metadata"].get("namespace", ""), pod["spec"].get("affinity", {})
        selected, with_volumes = self._selected(affinity.get("nodeAffinity", {}).get(REQUIRED)), self._all
        for key, value in spec.get("nodeSelector", {}).items():
            selected &= self._matching(key, "In", value)
        if is_instance_manager(controller(pod) or {}):
            selected &= self._bit.get(spec.get("nodeName"), 0)
        for volume in spec.get("volumes", []):
            if "persistentVolumeClaim" in volume:
                with_volumes &= self._claims.get((namespace, volume["persistentVolumeClaim"]["claimName"]), self._all)
        spread = strict_constraints(pod)
        return Needs(
            name=f"{namespace}/{pod['metadata'].get('name')}",
            node=spec.get("nodeName", ""),
            namespace=namespace,
            labels=pod["metadata"].get("labels", {}),
            priority=spec.get("priority", 0),
            # A resource that no node has comes from a scheduler extender or a DRA driver.
            requests={name: amount for name, amount in pod_requests(spec).items() if amount and name in self._resources},
            ports=host_ports(spec),
            anti_affinity=affinity.get("podAntiAffinity", {}).get(REQUIRED, []),
            tolerates_cordon=tolerates(spec.get("tolerations", []), CORDON, "", "NoSchedule"),
            tolerated=self._tolerated(spec.get("tolerations", [])),
            selected=selected,
            with_volumes=with_volumes,
            in_doubt=bool(affinity.get("podAffinity", {}).get(REQUIRED) or spread),
            spread=spread,
        )

    def add(self, pod: KubernetesObject) -> Needs:
        """Count a pod that `occupies` its node."""
        needs = self.needs(pod)
        used = self._used[needs.node]
        used[needs.priority] = _sum(used.get(needs.priority, {}), needs.requests)
        for protocol, port, address in needs.ports:
            self._listening[protocol, port][address, needs.priority] |= self._bit.get(needs.node, 0)
        for label in (None, needs.namespace, *needs.labels.items()):
            self._labelled[label].append(needs)
        return needs

    def pods(self, namespace: str | None, selector: Mapping[str, Any] | None) -> list[Needs]:
        """Return the pods that a label selector selects. Only those with its rarest label are compared."""
        choices: list[list[object]] = [[namespace]]
        choices += [[label] for label in (selector or {}).get("matchLabels", {}).items()]
        choices += [[(one["key"], value) for value in set(one["values"])] for one in (selector or {}).get("matchExpressions", []) if one["operator"] == "In"]
        rarest = min(choices, key=lambda labels: sum(len(self._labelled[label]) for label in labels))
        return [one for label in rarest for one in self._labelled[label] if namespace in (None, one.namespace) and selects(selector, one.labels)]

    def room(self, node: str, priority: float = float("-inf")) -> dict[str, int]:
        """Return the allocatable resources that no pod of at least this priority requests, in thousandths of their units."""
        used = [amounts for level, amounts in self._used[node].items() if level >= priority]
        return {name: amount - sum(one.get(name, 0) for one in used) for name, amount in self._allocatable[node].items()}

    def _with_room(self, resource: str, amount: int, priority: int) -> int:
        """The nodes are sorted once by what is free, with the set of the first n for each n."""
        question = (resource, priority)
        if question not in self._by_room:
            rooms = sorted((-self.room(node, priority).get(resource, 0), bit) for node, bit in self._bit.items())
            self._by_room[question] = [room for room, _bit in rooms], [0, *accumulate(bit for _room, bit in rooms)]
        negated, roomiest = self._by_room[question]
        return roomiest[bisect_right(negated, -amount)]

    def _repelling(self, term: Mapping[str, Any], needs: Needs) -> int:
        key, question = term["topologyKey"], (repr(term), needs.namespace, needs.priority)
        if question not in self._rivals:
            rivals = [one for namespace in set(_namespaces(term, needs.namespace)) for one in self.pods(namespace, term.get("labelSelector"))]
            hosts = {one.node for one in rivals if one.priority >= needs.priority and key in self.labels.get(one.node, {})}
            domains = Counter(self.labels[host][key] for host in hosts)
            self._rivals[question] = sum(self._matching(key, "In", domain) for domain in domains), domains
        nodes, domains = self._rivals[question]
        # The pod itself will be gone, which frees the other nodes of its zone.
        own = self.labels.get(needs.node, {}).get(key)
        zone = self._matching(key, "In", own) if own is not None and domains[own] == 1 and _repels_itself(term, needs) else 0
        return nodes if zone == self._bit.get(needs.node) else nodes & ~zone

    def _filters(self, needs: Needs, room: bool = True) -> Iterator[tuple[str, int]]:
        """Each reason with the nodes to which it does not apply."""
        yield UNSCHEDULABLE, self._all if needs.tolerates_cordon else ~self._cordoned
        yield TAINTS, needs.tolerated
        yield SELECTOR, needs.selected
        yield VOLUME, needs.with_volumes
        for protocol, port, address in needs.ports:
            for (other, priority), nodes in self._listening[protocol, port].items():
                if priority >= needs.priority and (address == other or ANY_ADDRESS in (address, other)):
                    yield PORTS, ~nodes
        for constraint in needs.spread:
            yield NO_DOMAIN, self._matching(constraint.key, "Exists")
        for term in needs.anti_affinity:
            yield ANTI_AFFINITY, ~self._repelling(term, needs)
        for resource, amount in needs.requests.items() if room else ():
            yield "Too many pods" if resource == "pods" else f"Insufficient {resource}", self._with_room(resource, amount, needs.priority)

    def places(self, needs: Needs, room: bool = True) -> int:
        """Return the nodes that accept a pod's replacement. Whether its own node is among them means nothing."""
        nodes = self._all
        for _reason, passing in self._filters(needs, room):
            nodes &= passing
        return nodes

    def destinations(self, needs: Needs) -> Iterator[str]:
        """Yield the nodes that the scheduler could choose while the pod's node is cordoned: that node too, if the pod tolerates a cordon."""
        own = self._bit.get(needs.node, 0)
        return self._members(self.places(needs) & ~own | (own & needs.tolerated & needs.selected if needs.tolerates_cordon else 0))

    def _domain(self, key: str, node: str) -> int:
        return self._matching(key, "In", self.labels[node][key]) if key in self.labels.get(node, {}) else 0

    def _spread(self, constraint: Constraint, needs: Needs, gone: int) -> tuple[Spread, int]:
        """The spread once the pod's node is cordoned, and the eligible nodes. By default a cordoned node stays eligible, and its domain empties."""
        eligible = (needs.selected if constraint.honors_affinity else self._all) & ~gone
        if constraint.honors_taints:
            eligible &= needs.tolerated & ~self._cordoned
        for one in needs.spread:
            eligible &= self._matching(one.key, "Exists")
        key, question = constraint.key, (constraint.key, repr(constraint.selector), needs.namespace, eligible)
        if question not in self._spreads:
            by_node = Counter(one.node for one in self.pods(needs.namespace, constraint.selector))
            counts, levels = Counter[str](), defaultdict[int, int](int)
            for node in self._members(eligible):
                counts[self.labels[node][key]] += by_node[node]
            for node in self._members(eligible):
                levels[counts[self.labels[node][key]]] |= self._bit[node]
            self._spreads[question] = Spread(levels, len(counts)), by_node
        (spread, by_node), own = self._spreads[question], self._bit.get(needs.node, 0)
        if constraint.honors_taints and own & eligible:
            domain = self._domain(key, needs.node)
            return spread.changed(domain, -by_node[needs.node]).without(own, domain), eligible & ~own
        return spread, eligible

    def rehearse(self, pods: Sequence[Needs], at_once: int, gone: int = 0) -> Rehearsal:
        """Evict pods of one node while fewer than `at_once` lack a replacement, and place the replacements. The nodes that are `gone` no longer exist."""
        # A pod that tolerates the cordon returns to its node.
        waiting = [pod for pod in pods if not pod.tolerates_cordon]
        if not any(pod.spread for pod in waiting):
            return Rehearsal([], False)
        places = {pod.name: self.places(pod) & ~gone & ~self._bit.get(pod.node, 0) for pod in waiting}
        spreads = {(pod.name, number): self._spread(one, pod, gone) for pod in waiting for number, one in enumerate(pod.spread)}

        def count(moved: Needs, node: str, change: int) -> None:
            for pod in (*waiting, *pending):
                for number, one in enumerate(pod.spread):
                    spread, eligible = spreads[pod.name, number]
                    if eligible & self._bit.get(node, 0) and pod.namespace == moved.namespace and selects(one.selector, moved.labels):
                        spreads[pod.name, number] = spread.changed(self._domain(one.key, node), change), eligible

        def destination(pod: Needs) -> str | None:
            nodes, own = places[pod.name], [spreads[pod.name, number][0] for number in range(len(pod.spread))]
            for one, spread in zip(pod.spread, own):
                nodes &= spread.accepting(one, selects(one.selector, pod.labels))
            for spread in own if nodes else ():
                nodes = spread.emptiest(nodes)
            return next(self._members(nodes), None)

        pending: list[Needs] = []
        blocks = False
        while waiting:
            blocks = blocks or len(pending) >= at_once
            for pod in waiting[: max(1, at_once - len(pending))]:
                pending.append(waiting.pop(0))
                count(pod, pod.node, -1)
            while found := next(((pod, node) for pod in pending if (node := destination(pod))), None):
                pending.remove(found[0])
                count(*found, 1)
        skewed = [pod for pod in pending if places[pod.name]]
        return Rehearsal(skewed, blocks and bool(skewed))

    def is_bound(self, needs: Needs, without: int = 0) -> bool:
        """Tell whether a pod's own selector, node affinity or volumes allow no node other than its own and those `without`."""
        allowed = needs.selected & needs.with_volumes
        return allowed != self._all and not allowed & ~(without | self._bit.get(needs.node, 0))

    def reasons(self, needs: Needs, without: int = 0, skewed: bool = False) -> Counter[str]:
        """Return how many nodes each reason rules out; nothing if a node other than the pod's own and those `without` accepts it.

        `skewed` is for a pod that `rehearse` has left Pending.
        """
        left, found = self._all, Counter[str]()
        elsewhere = ~(without | self._bit.get(needs.node, 0))
        for reason, passing in () if self.places(needs) & elsewhere and not skewed else [(UNSCHEDULABLE, elsewhere), *self._filters(needs), (SPREAD, 0)]:
            found[reason] += bin(left & ~passing).count("1")
            left &= passing
        return +found

    def explain(self, needs: Needs, without: int = 0, skewed: bool = False) -> str:
        """Return the `reasons` as in the scheduler's event FailedScheduling."""
        found = sorted(f"{count} {reason}" for reason, count in self.reasons(needs, without, skewed).items())
        return f"0/{len(self._names)} nodes are available: {', '.join(found)}" if found else ""

    def why_not(self, pod: KubernetesObject, without: Iterable[str] = ()) -> str:
        """Say why no node other than its own and those `without` can run a pod's replacement; nothing if one can."""
        return self.explain(self.needs(pod), self.bits(without))
