# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Apply pacing.py to the pods of one node, poll after poll."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import cache
from typing import Callable, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, Progress
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import Pod, blocking, controller, identity, leaves, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.reader import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import Baseline, Recovery
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.replace_first import WITHOUT
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, serves, tolerance
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.pacing import Candidate, Standing, may_leave
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects

# Seconds after which a node that does not use its turn is passed over: its drain may have failed.
TURN = 10.0
# Shares of the timeout: for room to appear while a budget protects the workload, and for other pods to leave before a bound workload goes down.
FOR_ROOM = 0.1
FOR_OTHERS = 0.5
LAST = "is among the last ready pods of"


class Scene(NamedTuple):
    """What a drain has found out before its first eviction."""

    node: str
    baselines: Mapping[Owner, Baseline]
    is_bound: Callable[[KubernetesObject], bool]
    interrupted: Collection[str]
    """The workloads that may lose their last ready pod."""
    shared: Collection[Owner]
    """The workloads that other nodes of the wave evict too."""


class Pacer:
    """Decides, and changes nothing."""

    def __init__(self, scene: Scene, reader: Reader, deadline: Deadline) -> None:
        self._scene, self._reader, self._deadline, self._progress = scene, reader, deadline, Progress(deadline)
        self.recoveries = {owner: Recovery(baseline, deadline) for owner, baseline in sorted(scene.baselines.items())}
        self._turns: dict[Candidate, Deadline] = {}
        self._moving: set[Owner] = set()
        self._movable: set[Pod] | None = None

    def _standing(self, owner: Owner, nodes: Collection[str], waiting: Collection[Pod], budgets: Sequence[KubernetesObject]) -> Standing:
        recovery, candidates = self.recoveries[owner], []
        for pod in recovery.seen.serving:
            node = pod["spec"]["nodeName"]
            if identity(pod) in waiting or (node in nodes and node != self._scene.node):
                budgeted = any(selects(one["spec"].get("selector"), pod["metadata"].get("labels", {})) for one in budgets)
                candidates.append(Candidate(node, str(identity(pod)), self._scene.is_bound(pod), budgeted))
        self._progress.note({owner: -len(candidates)})
        if not all(one.bound for one in candidates) or any(map(released, recovery.seen.pods)):
            self._moving.add(owner)
        if recovery.stalled and recovery.unplaced:
            self._check_room(owner, candidates, waiting, budgets)
        # Bound pods that have left are not replaced during the visit.
        awaited = not recovery.stalled and (owner in self._moving or recovery.starting or recovery.ending)
        idle = {one.node for one in candidates if one in self._turns and not self._turns[one].left}
        active = [one for one in candidates if one.node not in idle]
        return Standing(active, recovery.ready, recovery.expected if awaited else 0, tolerance(recovery.seen.definition), keeps_last=recovery.starting)

    def _check_room(self, owner: Owner, candidates: Sequence[Candidate], waiting: Collection[Pod], budgets: Sequence[KubernetesObject]) -> None:
        """A replacement is unschedulable: raise Refused if the drain could only run into its timeout, or take the workload down unannounced."""
        recovery, node = self.recoveries[owner], self._scene.node
        own = [pod for pod in recovery.seen.pods if identity(pod) in waiting and serves(pod) and not self._scene.is_bound(pod)]
        # An operator may relax its budget, and the pods of another workload may satisfy one that they share.
        fixed = [one for one in budgets if not controller(one) and one.get("status", {}).get("expectedPods", 0) <= len(recovery.seen.pods)]
        blocked = [budget for pod in own for budget in blocking(pod, fixed)]
        unbudgeted = sum(one.node == node and not one.budgeted for one in candidates)
        if blocked and recovery.quiet < self._deadline.seconds * FOR_ROOM:
            return
        if blocked:
            problem, advice = f"{blocked[0]} keeps its other pods", "relax the budget"
        elif not own or str(owner) in self._scene.interrupted:
            return
        elif any(map(released, own)):
            problem, advice = "its old pod keeps running", WITHOUT
        elif recovery.ready == sum(not one.budgeted for one in candidates):
            problem, advice = "its last ready pod is not evicted", "accept an outage by giving it a PodDisruptionBudget with `maxUnavailable: 100%`"
        elif unbudgeted and owner in self._scene.shared and recovery.needed - recovery.ready + unbudgeted > tolerance(recovery.seen.definition):
            problem, advice = "it loses no pod on a second node", "give it a PodDisruptionBudget that allows more"
        else:
            return
        fewer = "work on fewer nodes at the same time, " if self._scene.shared else ""
        raise Refused(f"{node} is not drained: {owner} {recovery}, so {problem}. Let another node accept the pod, {fewer}or {advice}; then repeat the run")

    def _hold(self, owner: Owner, standing: Standing, allowed: Collection[str]) -> list[KubernetesObject]:
        """Return the ready pods of a workload that may not leave now."""
        recovery, leaving = self.recoveries[owner], {one.name for one in standing.candidates}
        staying = [pod for pod in recovery.seen.serving if str(identity(pod)) not in leaving]
        ready = list(filter(serves, recovery.seen.pods))
        if staying and all(map(recovery.is_new, staying)):
            return ready
        return [pod for pod in ready if (standing.ready < standing.expected if released(pod) else str(identity(pod)) not in allowed)]

    def _last_ready(self, owner: Owner, allowed: Sequence[Candidate]) -> list[KubernetesObject]:
        """Return the pods that a degraded workload would go down without, unless that was announced or a budget decides."""
        seen, leaving = self.recoveries[owner].seen, {one.name for one in allowed if not one.budgeted}
        if str(owner) in self._scene.interrupted or seen.completes or not (seen.is_degraded or self.recoveries[owner].lacks):
            return []
        return seen.serving if all(str(identity(pod)) in leaving for pod in seen.serving) else []

    def _others_remain(self, nodes: Collection[str]) -> bool:
        """Tell whether ready pods that can move are still on the nodes of the wave."""
        pods = [pod for node in sorted(nodes) for pod in self._reader.pods(node) if leaves(pod) and serves(pod)]
        if self._movable is None:
            placement = self._reader.placement(pods, pods, lasting=True)
            self._movable = {identity(pod) for pod in pods if not self._scene.is_bound(pod) and not placement.why_not(pod, nodes)}
        return not self._movable.isdisjoint(map(identity, pods))

    def held(self, pods: Sequence[KubernetesObject], nodes: Collection[str], now: float) -> dict[Pod, str]:
        """Return those of the node's pods that have to wait, with the reason. `nodes` are being drained."""
        waiting, budgets = set(map(identity, pods)), cache(self._reader.budgets)
        self._progress.note({self._scene.node: -len(pods)})
        tops = {self._reader.top(owner) for owner in map(self._reader.workload, pods) if owner}
        families = [[owner for owner in self.recoveries if self._reader.top(owner) == top] for top in sorted(tops)]
        for owner, seen in self._reader.observe([owner for family in families for owner in family]).items():
            self.recoveries[owner].observe(seen, now)
        held: dict[Pod, str] = {}
        allowed: list[Candidate] = []
        going_down: list[Candidate] = []
        for family in families:
            standings = {owner: self._standing(owner, nodes, waiting, budgets(owner.namespace)) for owner in family}
            allowed += may_leave(list(standings.values()))
            lacking = next((f"{owner}, which {self.recoveries[owner]}" for owner, one in standings.items() if one.ready < one.expected), "its turn")
            for owner, standing in standings.items():
                kept = map(identity, self._hold(owner, standing, {one.name for one in allowed}))
                held.update({pod: f"waits for {lacking}" for pod in kept if pod in waiting})
                held.update({pod: f"{LAST} {owner}" for pod in map(identity, self._last_ready(owner, allowed)) if pod in waiting})
                going_down += standing.candidates if sum(one.bound for one in standing.candidates) == standing.ready else []
        lapsed = {one: turn for one, turn in self._turns.items() if not turn.left}
        self._turns = {**lapsed, **{one: self._turns.get(one) or self._deadline.anew(TURN) for one in allowed if one.node != self._scene.node}}
        # They are down for the whole visit, and the replacements of the others may need them to start.
        last = {one.name for one in allowed if held and one.bound and not one.budgeted}
        # Not for ever: the budget of another pod may depend on them.
        if going_down and self._deadline.left > self._deadline.seconds * (1 - FOR_OTHERS) and self._others_remain(nodes):
            last.update(one.name for one in going_down)
        return {**{pod: "can run only on this node, and leaves last" for pod in waiting if str(pod) in last}, **held}
