# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drain that keeps each workload serving."""

from __future__ import annotations

import json
import time
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from typing import Any, Callable, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain import replace_first
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.drain_guard import DrainGuard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.drain import Drain
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import (
    CORDONED_BY,
    EVICTED,
    REVISION,
    Pod,
    Workload,
    eviction,
    identity,
    leaves,
    released,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pacer import LAST, Pacer, Scene
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pending_drains import set_pending
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Placement, occupies
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.reader import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import (
    UNSCHEDULABLE,
    Baseline,
    Observed,
    Recovery,
    as_annotation,
    baseline_of,
    read_baselines,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.jobs import WAY_OUT, JobPod, why_fatal
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, may_replace_first, owner_of, serves
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject

PAUSE = 0.5
# Seconds to wait for the other nodes of the wave to be cordoned.
GATHERING = 20.0
# Seconds to wait for volumes. It is no failure: the driver's controller may itself be waiting for this node.
DETACHING = 120.0
# Seconds that a pod may stay unschedulable after the uncordon: the node's agents may still have to remove taints or register devices.
RETURNING = 120.0
FATAL = "its eviction would fail"


class Settings(NamedTuple):
    """The options of the module node_drain with these names."""

    wave: Collection[str] = ()
    job_timeout: float = 60.0
    replace_first: bool = False
    interrupted: Collection[str] = ()
    fail_jobs: bool = False
    fall_back: bool = False


class PacedDrain(Drain):
    """One node. It polls by HTTP, since starting kubectl costs more than the request."""

    def __init__(
        self,
        node: str,
        run: str,
        kubectl: Kubectl,
        transport: Transport,
        settings: Settings,
        *,
        guard: DrainGuard | None = None,
        sleep: Callable[[float], None] = time.sleep,
        now: Callable[[], float] = time.time,
    ) -> None:
        super().__init__(node, run, kubectl, sleep, guard)
        self._transport, self._settings, self._now, self._deadline = transport, settings, now, kubectl.deadline
        self._reader = Reader(Api(transport))
        self._peers = set(settings.wave) - {node}
        self._absent, self._draining = set(self._peers), {node}
        self._baselines: dict[Owner, Baseline] = {}
        self._placement = Placement([])
        self._shared: set[Owner] = set()
        self._overdue: dict[Pod, tuple[Owner, str]] = {}
        self._is_alive = True
        self._first: set[Pod] = set()
        self._overlaps: dict[Pod, Deadline] = {}
        self._given_up: set[Pod] = set()
        self._interrupted = set(settings.interrupted)
        self._jobs = self._deadline.anew(0)
        self._pacer = self._new_pacer()
        self.warnings: dict[object, str] = {}

    def _new_pacer(self) -> Pacer:
        return Pacer(Scene(self.node, self._baselines, self._is_bound, self._interrupted, self._shared), self._reader, self._deadline)

    def _is_bound(self, pod: KubernetesObject) -> bool:
        return bool(self._placement.why_not(pod, {self.node, *self._peers}))

    def look(self) -> KubernetesObject:
        """Return the Node; kubectl has the words for one that does not exist."""
        return self._reader.node(self.node) or super().look()

    def all_pods(self) -> list[KubernetesObject]:
        """Return the pods of the node."""
        return self._reader.pods(self.node)

    def evict(self, pod: Pod) -> str:
        """Ask the API server to evict a pod; return why it does not."""
        answer = self._transport("POST", path_of("v1", "pods/eviction", pod.namespace, pod.name), json.dumps(eviction(pod)), {})
        if answer.status < 300 and pod in self._overdue:
            job, fatal = self._overdue[pod]
            effect = f"which fails it for good: {fatal}" if fatal else "and starts again"
            self.warnings[job] = f"{job} was still running on {self.node}. Its pod was evicted, {effect}. cluster_drain_job_timeout gives Jobs more time."
        gone = answer.status < 300 or answer.status == 404 or "Precondition failed" in answer.text
        if not gone and answer.status != 429 and pod in self._given_up:
            # An admission rule may protect pods without a controller.
            for one in (one for one in self.all_pods() if identity(one) == pod and released(one)):
                replace_first.put_back(self._transport, one)
        return "" if gone else f"the API server does not evict it: {answer.message}"

    def _adopt(self, baselines: Mapping[Owner, Baseline]) -> None:
        self._baselines.update({owner: max(one, self._baselines.get(owner, one)) for owner, one in baselines.items()})

    def _look_for_peers(self) -> None:
        """A peer records its baselines with its cordon, and so before its first eviction."""
        for name in sorted(self._absent):
            node = self._reader.node(name)
            annotations = self.annotations(node) if node else {}
            self._adopt(read_baselines(annotations))
            self._shared.update(read_baselines(annotations))
            if node is None or annotations.get(MAINTENANCE) == self.run:
                self._absent.remove(name)
                self._draining.update([name] if node and node["spec"].get("unschedulable") else [])

    def _is_replaced_first(self, pod: KubernetesObject, seen: Observed) -> bool:
        if pod["spec"]["nodeName"] != self.node or REVISION not in pod["metadata"].get("labels", {}) or self._is_bound(pod):
            return False
        allowed = may_replace_first(seen.definition, pod, lambda name: self._reader.claim(pod, name).get("accessModes", []))
        return allowed and (not self._settings.fall_back or replace_first.is_safe(self._reader.api, pod, seen))

    def _observe(self, leaving: Sequence[KubernetesObject]) -> dict[Owner, Observed]:
        """Read the workloads of these pods, and where they can run."""
        seen = self._reader.observe({owner for owner in map(self._reader.workload, leaving) if owner and not owner.is_job})
        if pods := [pod for one in seen.values() for pod in one.pods]:
            self._placement = self._reader.placement([pod for pod in pods if pod["spec"].get("nodeName") in {self.node, *self._peers}], pods, lasting=True)
        return seen

    def _goes_down(self, seen: Observed) -> bool:
        pods = seen.serving
        nodes = {pod["spec"]["nodeName"] for pod in pods}
        # The outage of a degraded workload is left to the next plan, but that judges each node alone.
        if (seen.is_degraded and len(nodes) == 1) or seen.completes or not pods or nodes - {self.node, *self._peers}:
            return False
        if len(pods) == 1:
            return not (self._settings.replace_first and self._is_replaced_first(pods[0], seen))
        return all(map(self._is_bound, pods))

    def unannounced(self) -> list[str]:
        """Return the workloads beyond `interrupted` that no pace keeps up: they want one pod, or have no other node."""
        pods = [pod for pod in self.pods() if serves(pod) and str(self._reader.workload(pod)) not in self._settings.interrupted]
        return sorted(str(owner) for owner, seen in self._observe(pods).items() if self._goes_down(seen))

    def begin(self, node: KubernetesObject, marks: dict[str, str | None], awaited: Sequence[KubernetesObject]) -> None:
        """Count the ready pods before the cordon, to which operators react."""
        earlier = read_baselines(self.annotations(node))
        seen = self._observe(awaited)
        self._adopt(earlier)
        self._adopt({owner: baseline_of(one) for owner, one in seen.items()})
        self._look_for_peers()
        for one in seen.values() if self._settings.replace_first else ():
            if len(one.serving) == 1 and self._is_replaced_first(one.serving[0], one):
                if not self._settings.fall_back:
                    replace_first.check(self._reader.api, one.serving[0])
                self._first.add(identity(one.serving[0]))
        if self._settings.fall_back:
            # The plan has not announced their outage, but must not stop a drain that would otherwise have evicted them.
            self._interrupted.update(str(owner) for owner, one in seen.items() if one.replicas == 1)
        self.cordon(node, {**marks, EVICTED: as_annotation({owner: self._baselines[owner] for owner in sorted({*earlier, *seen})})})
        set_pending(self._transport, self.look(), False)
        self._is_alive = parse_node(node)["ready"]
        self._jobs = self._deadline.anew(self._settings.job_timeout if self._is_alive else 0)
        # A replacement must not land on a node that is about to be drained.
        for _attempt in attempts(self._deadline.anew(GATHERING if awaited else 0), PAUSE, self._sleep, eager=True):
            self._look_for_peers()
            if not self._absent:
                break
        self._deadline.renew()
        # Not the workloads whose pods are given up, whatever an earlier run or a peer has recorded.
        for owner in filter(None, set(map(self._reader.workload, self.pods())) - set(seen)):
            self._baselines.pop(owner, None)
        self._pacer = self._new_pacer()

    def _held_jobs(self, waiting: Sequence[KubernetesObject]) -> dict[Pod, str]:
        """Return the pods of Jobs that may still finish, and those whose Job would not survive the drains of the wave."""
        held: dict[Pod, str] = {}
        due: dict[Owner, list[Pod]] = {}
        for pod in waiting:
            if not (owner := owner_of(pod)) or not owner.is_job:
                continue
            if self._jobs.left and pod.get("status", {}).get("phase") == "Running":
                self._deadline.renew()
                held[identity(pod)] = "has time to finish its Job"
            else:
                due.setdefault(owner, []).append(identity(pod))
        # The pods first: one that the controller counts in between is then counted twice rather than not at all.
        pods = [pod for node in sorted({self.node, *self._peers}) for pod in self._reader.pods(node) if leaves(pod)] if due else []
        for job, own in due.items():
            fatal = why_fatal(self._reader.job(job), [JobPod.of(pod) for pod in pods if owner_of(pod) == job])
            # On a node that is down, the pod cannot finish.
            if fatal and self._is_alive and not self._settings.fail_jobs:
                held.update(dict.fromkeys(own, f"{FATAL} {job} for good ({fatal})"))
            self._overdue.update(dict.fromkeys(own, (job, fatal)))
        if any(why.startswith(FATAL) for why in held.values()):
            # A Job may need them, and they would be down for nothing if the drain stops.
            bound = (pod for pod in waiting if serves(pod) and self._reader.workload(pod) in self._baselines and self._is_bound(pod))
            held.update(dict.fromkeys(map(identity, bound), "can run only on this node, and leaves last"))
        return held

    def _warn_of_outage(self, owner: Owner | None, why: str) -> None:
        self.warnings[owner, self.node] = f"The drain of {self.node} interrupts {owner}: {why}."

    def _release(self, pod: KubernetesObject) -> None:
        try:
            replace_first.release(self._transport, pod)
        except Refused as error:
            if not self._settings.fall_back:
                raise
            self._warn_of_outage(self._reader.workload(pod), str(error))

    def _fall_back(self, waiting: Sequence[KubernetesObject], held: dict[Pod, str]) -> None:
        """End the wait of pods whose replacement does not come. One that has been created keeps its head start."""
        for pod in filter(released, waiting):
            which, owner = identity(pod), self._reader.workload(pod)
            if owner not in self._pacer.recoveries:
                continue
            seen = self._pacer.recoveries[owner].seen
            why = replace_first.why_in_vain(seen, self._overlaps.setdefault(which, replace_first.overlap(self._deadline)))
            if which not in self._given_up:
                self._deadline.renew()
                if not why:
                    continue
                self._given_up.add(which)
                if not seen.serving:
                    self._warn_of_outage(owner, f"its replacement {why} while the old pod runs")
            if replace_first.has_successor(seen):
                held.pop(which, None)
            else:
                # A budget allows no eviction while none of its pods has a controller.
                replace_first.put_back(self._transport, pod)
                held[which] = "returns to its ReplicaSet"

    def held(self, waiting: Sequence[KubernetesObject]) -> dict[Pod, str]:
        """Return the pods that have to wait for their workload or their Job, with the reason; start the replacements that come first."""
        self._look_for_peers()
        held = {**self._pacer.held(waiting, self._draining, self._now()), **self._held_jobs(waiting)}
        if self._settings.fall_back:
            self._fall_back(waiting, held)
        for pod in waiting:
            which = identity(pod)
            if which in self._first and which not in held and serves(pod):
                self._first.remove(which)
                self._release(pod)
                held[which] = "waits for its replacement"
        for workload, recovery in self._pacer.recoveries.items():
            if recovery.seen.pods and recovery.stalled:
                self.warnings[workload] = f"The drain of {self.node} went on although {workload} {recovery}."
        return held

    def pause(self) -> float:
        """A poll takes two requests for each workload that still has pods here."""
        return PAUSE

    def timed_out(self, kept: str) -> str:
        """Add the cluster's words on replacements that are not ready."""
        late = [owner for owner in self._pacer.recoveries if f"waits for {owner}," in kept]
        names, advice = ", ".join(f"{owner}{self._event(owner)}" for owner in late), []
        if late:
            advice.append(f"find out why the new pods of {names} are not ready, allow more time, or delete the waiting pods yourself")
        if LAST in kept:
            advice.append("find out why that workload's other pods are not ready. Otherwise the plan of the next run announces its outage")
        if FATAL in kept:
            advice.append(f"repeat the run when the Job has finished, raise cluster_drain_job_timeout, or {WAY_OUT} to give the Job up")
        if not advice:
            return super().timed_out(kept)
        return f"{self.node} is not drained after {self._deadline.seconds:g} s. {kept}. Nothing is forced: {'; '.join(advice)}"

    def _event(self, owner: Owner) -> str:
        return self.warning_about(Workload(kind=owner.kind, namespace=owner.namespace, name=owner.name, ready=0))

    def put_back(self, check_mode: bool = False) -> bool:
        """Return the pods that waited for their replacement to their ReplicaSets; tell whether there are any."""
        pods = [pod for pod in self.all_pods() if released(pod) and not pod["metadata"].get("deletionTimestamp")]
        for pod in () if check_mode else pods:
            replace_first.put_back(self._transport, pod)
        return bool(pods)

    def drain(self) -> list[str]:
        """Evict every pod that leaves, and wait until they are gone and their volumes detached; return their names."""
        try:
            evicted = super().drain()
        except Refused:
            # `leave` tries again, and says why it cannot.
            with suppress(Refused):
                if self.annotations(self.look()).get(MAINTENANCE) == self.run:
                    self.put_back()
            raise
        limit, staying = self._deadline.anew(min(DETACHING, self._deadline.seconds)), list(filter(occupies, self.all_pods()))
        for _attempt in attempts(limit, PAUSE, self._sleep):
            node = self.look()
            attached = self._reader.attached(node, staying) if parse_node(node)["ready"] else []
            if not attached:
                return evicted
        self.warnings[self.node] = (
            f"These PersistentVolumes are still attached to {self.node} {limit.seconds:g} s after its drain, so their pods may not start elsewhere: "
            f"{', '.join(attached)}. See `kubectl get volumeattachments`."
        )
        return evicted

    def _await(self, annotations: Mapping[str, str], unschedulable: float, excused: Callable[[Owner, Recovery], bool]) -> list[str]:
        """Wait for the recorded workloads; say which are not back. `excused` judges one with an unschedulable pod."""
        awaited = {owner: Recovery(baseline, self._deadline, unschedulable) for owner, baseline in read_baselines(annotations).items()}
        for _attempt in attempts(self._deadline, PAUSE, self._sleep):
            for owner, seen in self._reader.observe(awaited).items():
                one = awaited[owner]
                one.observe(seen, self._now())
                if one.stalled and (not one.unplaced or excused(owner, one)):
                    self.warnings[owner] = f"After the drain of {self.node}, {owner} {one}. It is not waited for."
                if not one.lacks or seen.completes or owner in self.warnings:
                    del awaited[owner]
            if not awaited or any(one.stalled for one in awaited.values()):
                break
        return [f"{owner} {one}{'' if one.unplaced else self._event(owner)}" for owner, one in awaited.items() if one.stalled or not self._deadline.left]

    def _failure(self, problem: str, missing: Sequence[str]) -> Refused:
        return Refused(
            f"{problem}: {'; '.join(missing)}. Correct that, and repeat the run. To continue without them, run "
            f"`kubectl annotate node {self.node} {EVICTED}-` first"
        )

    def _waits_for_another_node(self, owner: Owner, recovery: Recovery) -> bool:
        """The node that is uncordoned last waits for the workload."""
        marks = map(self.annotations, self._reader.api.pages(path_of("v1", "nodes")))
        return not recovery.baseline.healthy or any(CORDONED_BY in one and owner in read_baselines(one) for one in marks)

    def await_return(self, annotations: dict[str, str]) -> None:
        """Raise Refused unless the evicted workloads become as ready as they were."""
        missing = self._await(annotations, UNSCHEDULABLE, self._waits_for_another_node)
        # What no other cordon explains gets longer.
        missing = missing and self._await(annotations, RETURNING, self._waits_for_another_node)
        if missing:
            state = "cordoned" if self.look()["spec"].get("unschedulable") else "uncordoned"
            raise self._failure(f"{self.node} is {state}, and not all evicted pods are running again", missing)

    def leave(self, check_mode: bool, booted: float = 0.0, keep_mark: bool = False) -> dict[str, Any]:
        """Also undo what a killed drain has done to pods."""
        returned = self.put_back(check_mode)
        result = super().leave(check_mode, booted, keep_mark)
        return {**result, "changed": result["changed"] or returned}

    def _does_without(self, _owner: Owner, recovery: Recovery) -> bool:
        """It serves from a node that stays, or can run on none of those, which the plan has said."""
        leaving, pod = {self.node, *self._peers}, recovery.unplaced[0]
        return any(one["spec"]["nodeName"] not in leaving for one in recovery.seen.serving) or bool(self._reader.placement([pod]).why_not(pod, leaving))

    def moved(self, check_mode: bool) -> dict[str, Any]:
        """Wait until what was evicted runs elsewhere, as far as it can."""
        missing = [] if check_mode else self._await(self.annotations(self.look()), UNSCHEDULABLE, self._does_without)
        if missing:
            raise self._failure(f"not all pods evicted from {self.node} are running elsewhere", missing)
        return super().moved(check_mode=True)
