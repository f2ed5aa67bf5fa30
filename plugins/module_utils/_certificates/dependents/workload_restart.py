# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace the old pods of one workload, poll after poll.

A drain keeps its counts on the Node. Here nothing is stored: a repeated run sees from the pods that are not listed whether replacements work.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.cluster_view import ClusterView, is_daemon_set, keeps_replicas
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain import replace_first
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import Pod, blocking, controller, eviction, identity, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.paced_drain import RETURNING
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.pacer import FOR_ROOM
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import DEGRADED, Recovery, baseline_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.jobs import WAY_OUT, JobPod, why_fatal
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, serves, tolerance
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject


class Settings(NamedTuple):
    """The options of the module pod_restart with these names."""

    job_timeout: float = 60.0
    replace_first: bool = False
    evict_unmanaged: bool = False
    ignore_admission: bool = False
    broken: bool = False
    fail_jobs: bool = False
    fall_back: bool = False


class Outcome:
    """What has become of the pods."""

    def __init__(self) -> None:
        self.restarted: dict[Pod, Owner] = {}
        self.left: dict[Pod, tuple[Owner, str]] = {}
        self.effects: dict[str, set[Owner]] = {}


class Run(NamedTuple):
    """What all workloads share."""

    view: ClusterView
    transport: Transport
    settings: Settings
    timeout: Deadline
    jobs: Deadline
    outcome: Outcome


class WorkloadRestart:
    """Creating it decides which pods must stay, and changes nothing."""

    def __init__(self, owner: Owner, pods: Collection[Pod], run: Run) -> None:
        self.owner, self._old, self._run = owner, pods, run
        self._seen = run.view.look(owner, pods)
        self._had_one = sum(map(serves, self._seen.pods)) == 1
        self._unready = set(map(identity, self._seen.unready))
        self._paced = keeps_replicas(owner) and not self._seen.completes
        self._first = False
        self._overlap: Deadline | None = None
        self._fatal = ""
        self._refusing: dict[Pod, Deadline] = {}
        self.failing = ""
        """Why its new pods are not trusted, if that has kept old ones."""
        self._screen()
        baseline = baseline_of(self._seen)
        self._deadline = run.timeout.anew()
        # In a broken cluster, a replacement may need a workload whose turn comes later.
        self._recovery = Recovery(baseline._replace(healthy=baseline.healthy and not run.settings.broken), self._deadline, RETURNING)

    @property
    def _waiting(self) -> list[KubernetesObject]:
        old = (pod for pod in self._seen.pods if identity(pod) in self._old and not pod["metadata"].get("deletionTimestamp"))
        return [pod for pod in old if identity(pod) not in self._run.outcome.left and identity(pod) not in self._run.outcome.restarted]

    def _leave(self, pods: Sequence[KubernetesObject], reason: str) -> None:
        self._run.outcome.left.update({identity(pod): (self.owner, reason) for pod in pods})

    def _screen(self) -> None:
        view, settings = self._run.view, self._run.settings
        if not settings.evict_unmanaged:
            bare = [pod for pod in self._waiting if not controller(pod)]
            self._leave(bare, "no controller would recreate it; do that yourself, or add -e evict_unmanaged_pods=yes to evict it")
        if not settings.broken and (sibling := view.unready_sibling(self.owner)):
            self._leave(list(filter(serves, self._waiting)), f"{sibling}, of the same operator, is not ready; repeat the run when it is")
        # A released pod has passed the dry runs, and its replacement exists.
        obstacles = view.obstacles([pod for pod in self._waiting if not released(pod)])
        if obstacles and settings.ignore_admission and not is_daemon_set(self.owner):
            self._paced = self._paced and len(obstacles) < len(self._waiting)
        else:
            self._run.outcome.left.update({pod: (self.owner, reason) for pod, reason in obstacles.items()})
        for pod in self._waiting if self._had_one and self._paced else ():
            if serves(pod) and not released(pod):
                self._screen_only_pod(pod)

    def _screen_only_pod(self, pod: KubernetesObject) -> None:
        view, settings = self._run.view, self._run.settings
        self._first = settings.replace_first and view.may_replace_first(self._seen, pod)
        if settings.fall_back:
            self._first = self._first and replace_first.is_safe(view.api, pod, self._seen)
        if self._first:
            try:
                replace_first.check(view.api, pod)
            except Refused as error:
                self._leave([pod], str(error))
        elif webhook := self._admits_itself(pod):
            self._leave([pod], f"it is the last pod of webhook {webhook}, which has to admit its replacement; use `kubectl rollout restart`")

    def _admits_itself(self, pod: KubernetesObject) -> str:
        stuck = [] if self._run.settings.ignore_admission else self._run.view.webhooks.deadlocked({str(identity(pod))})
        return next((one["name"] for one in stuck if not one["conditional"]), "")

    def _fall_back(self, pod: KubernetesObject) -> bool:
        """As in a drain, end the wait of a released pod whose replacement does not come; tell whether it has ended."""
        self._overlap = self._overlap or replace_first.overlap(self._deadline)
        if self._seen.serving or self._admits_itself(pod) or not replace_first.why_in_vain(self._seen, self._overlap):
            return False
        self._first = False
        self._deadline.renew()
        if not replace_first.has_successor(self._seen):
            replace_first.put_back(self._run.transport, pod)
        elif self._evict(pod):
            self._note("One replica, down until its replacement is ready")
        return True

    def _release(self, pod: KubernetesObject) -> None:
        try:
            replace_first.release(self._run.transport, pod)
        except Refused:
            if not self._run.settings.fall_back or self._admits_itself(pod):
                raise
            self._first = False

    def _screen_job(self) -> None:
        """Not before its time is over: the Job may finish, or use up its retries."""
        if self.owner.is_job and (waiting := self._waiting):
            self._fatal = why_fatal(self._run.view.job(self.owner), map(JobPod.of, self._seen.pods))
            if self._fatal and not self._run.settings.fail_jobs:
                self._leave(waiting, f"its eviction would fail the Job for good ({self._fatal}); let it finish, or {WAY_OUT}")

    def _note(self, effect: str) -> None:
        self._run.outcome.effects.setdefault(effect, set()).add(self.owner)

    def _record(self, pod: KubernetesObject) -> None:
        self._run.outcome.restarted[identity(pod)] = self.owner
        if self._fatal:
            self._note("Failed for good unless finished in time")
        elif self.owner.is_job or self._seen.completes:
            self._note("Evicted unless finished in time, which may count against a backoffLimit")
        elif not self._paced:
            self._note("Evicted without a replacement")
        elif self._had_one and self._seen.replicas in (1, None) and not self._first and not released(pod):
            self._note("One replica, down until its replacement is ready")
        if any("emptyDir" in volume for volume in pod["spec"].get("volumes", [])):
            self._note("Data in emptyDir is lost")

    def _why_budgeted(self, pod: KubernetesObject) -> str:
        budgets = " and ".join(blocking(pod, self._run.view.budgets(self.owner.namespace)))
        return budgets and f"its eviction is blocked by {budgets}; relax the budget, or use `kubectl rollout restart`"

    def predict(self) -> None:
        """Record what would happen if all replacements became ready."""
        self._screen_job()
        for pod in self._waiting:
            if serves(pod) and not self._first and (reason := self._why_budgeted(pod)):
                self._leave([pod], reason)
            else:
                self._record(pod)

    def _evict(self, pod: KubernetesObject) -> bool:
        which, send = identity(pod), self._run.transport
        answer = send("POST", path_of("v1", "pods/eviction", which.namespace, which.name), json.dumps(eviction(which)), {})
        if answer.status == 429 and "disruption budget" in answer.text and self._run.settings.broken and not serves(pod):
            # A budget that is not met keeps unready pods too, and these cannot become ready. The version ensures that it still is not.
            unchanged = {"uid": which.uid, "resourceVersion": pod["metadata"].get("resourceVersion")}
            deleted = send("DELETE", path_of("v1", "pods", which.namespace, which.name), json.dumps({"preconditions": unchanged}), {})
            answer = answer if deleted.status == 409 else deleted
        if answer.status < 300 or answer.status == 404 or "Precondition failed" in answer.text:
            self._record(pod)
            self._deadline.renew()
            self._refusing.clear()
            return True
        if not self._refusing.setdefault(which, self._deadline.anew(self._deadline.seconds * FOR_ROOM)).left:
            self._leave([pod], self._why_budgeted(pod) or f"the API server does not evict it: {answer.message}")
        return False

    def _replace_ready(self, pods: Sequence[KubernetesObject]) -> None:
        """The workload is at rest: evict as many ready pods as it can spare."""
        seen, ready = self._seen, self._recovery.ready
        placed = [pod for pod in seen.pods if pod["spec"].get("nodeName") and not pod["metadata"].get("deletionTimestamp")]
        # Pods on a node that is down may be old without being listed, and say nothing about replacements.
        down = self._run.view.silent.intersection(pod["spec"]["nodeName"] for pod in placed)
        new = [pod for pod in placed if identity(pod) not in self._old and pod["spec"]["nodeName"] not in down]
        if new and not any(map(serves, new)):
            self.failing = f"its newer pod {new[0]['metadata']['name']} is not ready, so replacements may fail too; correct that first"
            self._leave(pods, self.failing)
        elif ready == 1 and (seen.replicas or len(seen.pods)) > 1:
            until = f"the one on {min(down)}, which is down, has been replaced" if down else "another one is ready"
            self._leave(pods, f"it is the last ready pod of several; repeat the run when {until}")
        elif self._first and not released(pods[0]):
            self._release(pods[0])
        else:
            spare = max(1, tolerance(seen.definition) - max(0, (seen.replicas or 0) - ready))
            for pod in pods:
                if spare and self._evict(pod):
                    spare -= 1

    def _give_up(self) -> None:
        recovery = self._recovery
        is_harmed = sum(map(serves, self._seen.pods)) < recovery.needed
        if self._paced and is_harmed and recovery.baseline.healthy and (self._seen.replicas is not None or self._seen.unready):
            raise Refused(
                f"{self.owner} {recovery}, so no further pod is restarted. See `kubectl get pods,events -n {self.owner.namespace}`; correct that "
                "or raise cluster_drain_timeout, and repeat the run"
            )
        self._leave(self._waiting, f"its replacements have not become ready; see `kubectl get pods,events -n {self.owner.namespace}`")
        self._note("Not waited for any longer, with pods that are unready or terminating")

    def step(self, now: float) -> bool:
        """Read the workload, and evict what may leave; return whether there is no more to do or to wait for."""
        seen = self._seen = self._run.view.look(self.owner, self._old)
        recovery, waiting = self._recovery, self._waiting
        recovery.observe(seen, now)
        if waiting and (self.owner.is_job or seen.completes) and self._run.jobs.left:
            self._deadline.renew()
            return False
        self._screen_job()
        waiting = self._waiting
        if self._run.settings.fall_back and any(map(self._fall_back, filter(released, waiting))):
            return False
        is_quiet = recovery.quiet >= DEGRADED
        is_complete = seen.replicas is not None and recovery.ready >= seen.replicas
        at_rest = not self._paced or (not recovery.lacks and (is_complete or is_quiet) and not any(map(recovery.is_new, seen.serving)))
        # A pod that has turned unready may only miss the peer that is restarting.
        needs_restart = self._run.settings.broken or (not recovery.ending and all(identity(pod) in self._old for pod in seen.unready))
        free = [pod for pod in waiting if not self._paced or (not serves(pod) and (needs_restart or identity(pod) in self._unready))]
        if sum(map(self._evict, free)):
            return False
        if not self._deadline.left or (self._paced and recovery.stalled):
            self._give_up()
            return True
        if self._paced and at_rest and (ready := list(filter(serves, waiting))):
            self._replace_ready(ready)
        return at_rest and not waiting and not any(identity(pod) in self._run.outcome.restarted for pod in seen.pods)

    def put_back(self) -> None:
        """Return a pod that still waits for its replacement to its ReplicaSet."""
        for pod in self._run.view.look(self.owner, self._old).pods if self._first or any(map(released, self._seen.pods)) else ():
            if identity(pod) in self._old and released(pod) and not pod["metadata"].get("deletionTimestamp"):
                replace_first.put_back(self._run.transport, pod)
