# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the workers that are visited together.

Pods that can move do not limit a wave, because its drains evict them in turn. Pods that cannot are down until the wave ends, and have to be within what their
workload or budget tolerates. Sets of nodes are ints, as in placement.py.
"""

from __future__ import annotations

import copy
import heapq
from bisect import bisect_right
from collections import Counter, defaultdict
from collections.abc import Collection, Mapping, Sequence
from itertools import accumulate
from math import ceil
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import PodGroup, Survey, SurveyedWorkload


class _Allowance(NamedTuple):
    """How many of some pods may be down at the same time."""

    name: str
    pods: int


class _Pod(NamedTuple):
    workload: str
    allowances: Sequence[_Allowance]
    requests: Mapping[str, int]
    alone: bool
    places: int
    """The other nodes that would accept it if no other pod moved."""


# Operators such as Longhorn's have one such budget for each node, and lift it by what the other nodes have.
_EXHAUSTED = _Allowance("budgets that allow nothing", 0)


def _allowances(survey: Survey, workload: SurveyedWorkload, group: PodGroup, has_siblings: bool, has_one_budget: bool) -> list[_Allowance]:
    budgets = (_Allowance(name, survey["budgets"][name]["allowed"]) for name in group["budgets"])
    found = list({one if one.pods else _EXHAUSTED for one in budgets})
    # Separate budgets, as for a database's primary and its replicas, say nothing of the whole.
    if not has_one_budget and workload["kind"] not in ("Job", "CronJob"):
        found.append(_Allowance(workload["name"], min(workload["tolerance"], workload["ready"] - 1)))
        if has_siblings:
            found.append(_Allowance(f"under {workload['top']}", 1))
    return found


class _Cluster:
    """The nodes of a survey."""

    def __init__(self, survey: Survey) -> None:
        self._survey = survey
        self.bit = {node["name"]: 1 << number for number, node in enumerate(survey["nodes"])}
        self._by_room: dict[str, tuple[list[int], list[int]]] = {}

    def bits(self, names: Collection[str]) -> int:
        return sum(self.bit.get(name, 0) for name in set(names))

    def _with_room(self, nodes: int, requests: Mapping[str, int]) -> int:
        for resource, amount in requests.items():
            if resource not in self._by_room:
                rooms = sorted((-node["room"].get(resource, 0), self.bit[node["name"]]) for node in self._survey["nodes"])
                self._by_room[resource] = [room for room, _bit in rooms], [0, *accumulate(bit for _room, bit in rooms)]
            negated, roomiest = self._by_room[resource]
            nodes &= roomiest[bisect_right(negated, -amount)]
        return nodes

    def pods(self, nodes: Collection[str], closed: int) -> dict[str, list[_Pod]]:
        """Return the ready pods of some nodes. None can move to a node that is `closed`."""
        found: dict[str, list[_Pod]] = {node: [] for node in nodes}
        under = Counter(workload["top"] for workload in self._survey["workloads"])
        for workload in self._survey["workloads"]:
            budgets = {tuple(group["budgets"]) for group in workload["groups"]}
            for group in workload["groups"]:
                if here := [node for node in group["ready"] if node in found]:
                    allowances = _allowances(self._survey, workload, group, under[workload["top"]] > 1, len(budgets) == 1 and all(budgets))
                    places = self._with_room(group["places"] & ~closed, group["requests"])
                    for node in here:
                        pod = _Pod(workload["name"], allowances, group["requests"], group["alone"], places & ~self.bit.get(node, 0))
                        found[node] += [pod] * group["ready"][node]
        return found


class _Wave:
    """Some nodes, with a place elsewhere for each of their pods that can move. Values in the containers are replaced and never changed, so a copy is cheap."""

    def __init__(self, survey: Survey) -> None:
        self._nodes = self._cursor = 0
        self._room = [node["room"] for node in survey["nodes"]]
        self._guests: dict[int, tuple[_Pod, ...]] = {}
        self._taken: dict[str, int] = {}
        self._pods: Counter[_Allowance] = Counter()
        self._stuck: Counter[_Allowance] = Counter()
        self._causes: dict[_Allowance, int] = {}

    def rounds(self, pods: Counter[_Allowance]) -> int:
        """Return how many evictions would have to follow each other, with these pods too."""
        return max((ceil((self._pods[one] + count) / max(1, one.pods)) for one, count in pods.items()), default=1)

    def _place(self, pod: _Pod, places: int) -> bool:
        """Take the nodes in rotation: the scheduler spreads pods too, and does not pack them."""
        while places:
            ahead = places >> self._cursor << self._cursor or places
            bit = ahead & -ahead
            room = self._room[bit.bit_length() - 1]
            if all(room[resource] >= amount for resource, amount in pod.requests.items()):
                self._cursor = bit.bit_length()
                self._room[self._cursor - 1] = {resource: amount - pod.requests.get(resource, 0) for resource, amount in room.items()}
                self._guests[bit] = (*self._guests.get(bit, ()), pod)
                if pod.alone:
                    self._taken[pod.workload] = self._taken.get(pod.workload, 0) | bit
                return True
            places &= ~bit
        return False

    def _is_kept(self, allowance: _Allowance) -> bool:
        """Pods that move need one of the allowance between them. What a single node costs, no choice of waves avoids."""
        causes = self._causes[allowance]
        return min(self._stuck[allowance] + 1, self._pods[allowance]) <= allowance.pods or not causes & (causes - 1)

    def _add(self, node: int, pods: Sequence[_Pod]) -> bool:
        self._nodes |= node
        for pod in pods:
            for one in pod.allowances:
                self._pods[one] += 1
                self._causes[one] = self._causes.get(one, 0) | node
        moving = [*self._guests.pop(node, ()), *pods]
        for pod in moving:
            places = pod.places & ~self._nodes & ~(self._taken.get(pod.workload, 0) if pod.alone else 0)
            if not places:
                for one in pod.allowances:
                    self._stuck[one] += 1
                    self._causes[one] |= self._nodes if pod.places else 0
            elif not self._place(pod, places):
                # Pods compete for the room, and any of them may lose.
                return False
        return all(self._is_kept(one) for pod in moving for one in pod.allowances)

    def with_node(self, node: int, pods: Sequence[_Pod]) -> _Wave | None:
        """Return the wave with one more node; None if that is too much."""
        larger = copy.copy(self)
        vars(larger).update({name: copy.copy(value) for name, value in vars(self).items()})
        return larger if larger._add(node, pods) else None


def _waves_needed(pods: Mapping[str, Sequence[_Pod]]) -> dict[str, int]:
    """Return for each node over how many waves it and its rivals have to be spread."""
    nodes: dict[_Allowance, set[str]] = defaultdict(set)
    for node, own in pods.items():
        for one in {one for pod in own if not pod.places for one in pod.allowances}:
            nodes[one].add(node)
    needed = dict.fromkeys(pods, 1)
    for one, rivals in nodes.items():
        needed.update({node: max(needed[node], ceil(len(rivals) / max(1, one.pods))) for node in rivals})
    return needed


def next_wave(survey: Survey, waiting: Sequence[str], limit: int, *, later: Collection[str] = (), out: Collection[str] = (), drain: bool = True) -> list[str]:
    """Return at least one of the `waiting` nodes and at most `limit`, in their order, from the zone of the first.

    `later` are nodes that the run visits after all of these. Those that are `out` of service already come before the others, from any zone.
    """
    cluster, zones = _Cluster(survey), {node["name"]: node["zone"] for node in survey["nodes"]}
    candidates = [node for node in waiting if node in out] or [node for node in waiting if zones.get(node, "") == zones.get(waiting[0], "")]
    pods = cluster.pods(candidates, closed=cluster.bits(out) if drain else -1)
    needed, done = _waves_needed(pods), ~cluster.bits([*waiting, *later])
    moving = {node: Counter(one for pod in pods[node] if pod.places for one in pod.allowances) for node in candidates}
    twice = {node: sum(1 for pod in pods[node] if pod.places and not pod.places & done) for node in candidates}
    # Nodes with many rivals come first, or the last waves would have one of them each.
    queue = sorted(((-needed[node], twice[node]), 1, position, node) for position, node in enumerate(candidates))
    wave, chosen = _Wave(survey), set[str]()
    while queue and len(chosen) < max(1, limit):
        rank, rounds, position, node = heapq.heappop(queue)
        if (now := wave.rounds(moving[node])) > rounds:
            heapq.heappush(queue, (rank, now, position, node))
        elif larger := wave.with_node(cluster.bit.get(node, 0), pods[node]):
            wave = larger
            chosen.add(node)
    return [node for node in candidates if node in chosen] or candidates[:1]
