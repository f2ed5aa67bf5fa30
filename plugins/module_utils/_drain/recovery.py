# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many ready pods a workload had before a drain, and whether those that it lacks are still worth waiting for."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import EVICTED, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import BUILT_IN, Owner, serves
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, condition, epoch_seconds

# Seconds in which none of its pods starts or ends, after which no more is expected of a workload: one with a pod that the scheduler cannot place (it tries
# again within ten seconds of a change); one that was degraded before; one whose operator does not say how many pods it wants.
UNSCHEDULABLE = 12.0
DEGRADED = 3.0
UNCOUNTED = 60.0
# Seconds after which an unready pod of a degraded workload no longer counts as starting.
STARTING = 120.0
# Seconds past its grace period after which a pod no longer counts as ending, as on a dead node.
OVERDUE = 30.0
# Seconds that kube-proxy gets to send traffic to a pod that has become ready.
PROPAGATION = 2.0


class Observed(NamedTuple):
    """A workload at one moment."""

    pods: Sequence[KubernetesObject]
    replicas: int | None
    """How many pods it wants: 0 if it was deleted, None if it does not say."""
    definition: KubernetesObject | None = None
    """The object, of a built-in kind."""

    @property
    def serving(self) -> list[KubernetesObject]:
        """Its ready pods, without one that waits for its replacement."""
        return [pod for pod in self.pods if serves(pod) and not released(pod)]

    @property
    def unready(self) -> list[KubernetesObject]:
        """Its pods that are neither ready nor terminating."""
        return [pod for pod in self.pods if not serves(pod) and not pod["metadata"].get("deletionTimestamp")]

    @property
    def is_degraded(self) -> bool:
        """Whether it should have more ready pods."""
        return bool(self.unready) if self.replicas is None else len(self.serving) < self.replicas

    @property
    def completes(self) -> bool:
        """Whether its pods run to completion, as the steps of a pipeline do, and so may never be replaced."""
        return self.replicas is None and any(pod["spec"].get("restartPolicy", "Always") != "Always" for pod in self.pods)


class Baseline(NamedTuple):
    """A workload before the first eviction. Of two baselines the greater holds, because the other may have been taken after an eviction."""

    ready: int
    healthy: bool = True


def baseline_of(seen: Observed) -> Baseline:
    """Return the baseline of a workload as it is now."""
    ready = sum(map(serves, seen.pods))
    if seen.replicas is None:
        return Baseline(ready, not seen.unready and not seen.completes)
    return Baseline(min(ready, seen.replicas), ready >= seen.replicas)


def read_baselines(annotations: Mapping[str, str]) -> dict[Owner, Baseline]:
    """Read a Node's annotation EVICTED; nothing of one that somebody has changed."""
    found = {}
    try:
        for one in json.loads(annotations.get(EVICTED, "[]")):
            owner = Owner(one["kind"], one["namespace"], one["name"], one.get("apiVersion") or BUILT_IN[one["kind"]])
            found[owner] = Baseline(int(one["ready"]), bool(one.get("healthy", True)))
    except (ValueError, KeyError, TypeError):
        return {}
    return found


def as_annotation(baselines: Mapping[Owner, Baseline]) -> str:
    """Return the annotation EVICTED."""
    return json.dumps(
        [{"apiVersion": one.api_version, "kind": one.kind, "namespace": one.namespace, "name": one.name, **had._asdict()} for one, had in baselines.items()]
    )


def why_unschedulable(pod: KubernetesObject) -> str:
    """Return the scheduler's words on a pod for which it has no node, not even by preemption."""
    scheduled = condition(pod, "PodScheduled")
    if scheduled.get("reason") != "Unschedulable" or pod["status"].get("nominatedNodeName"):
        return ""
    return scheduled.get("message", scheduled["reason"]).partition(". ")[0].rstrip(".")


def _fails(pod: KubernetesObject) -> bool:
    containers = [one for kind in ("initContainerStatuses", "containerStatuses") for one in pod.get("status", {}).get(kind, [])]
    reasons = [one.get("state", {}).get("waiting", {}).get("reason", "") for one in containers]
    return any(one.get("restartCount", 0) > 1 for one in containers) or any(word in reason for reason in reasons for word in ("BackOff", "Err", "Invalid"))


class Recovery:
    """One workload, observed again and again."""

    def __init__(self, baseline: Baseline, deadline: Deadline, unschedulable: float = UNSCHEDULABLE) -> None:
        self.baseline, self.seen = baseline, Observed([], None)
        self.starting = self.ending = False
        self._coming, self._began = 0, float("inf")
        self._unschedulable = unschedulable
        self._quiet = deadline.anew(max(UNCOUNTED, unschedulable, deadline.seconds))
        # A degraded workload that does not recover is given up before the timeout.
        self._unchanged = deadline.anew(deadline.seconds / 2)
        self._propagating: dict[str, Deadline] = {}

    def observe(self, seen: Observed, now: float) -> None:
        """Take a reading, made at this time since the epoch."""
        changed = len(seen.serving) != self.ready
        for pod in seen.serving:
            self._propagating.setdefault(pod["metadata"]["uid"], self._quiet.anew(PROPAGATION if self.seen.pods else 0))
        self.seen, self._began = seen, min(self._began, now)
        if not self.baseline.healthy and not seen.completes:
            # A pod that was still starting at the baseline.
            self.baseline = max(self.baseline, Baseline(self.ready, healthy=False))
        placed = [pod for pod in seen.unready if not why_unschedulable(pod)]
        # The replacements of this drain may be of any age. Timestamps have whole seconds.
        since = min(now - STARTING, self._began - 1 if self.lacks else now)
        coming = [pod for pod in placed if not _fails(pod) and epoch_seconds(pod["metadata"]["creationTimestamp"]) > since]
        starting = placed if self.baseline.healthy and self.lacks else coming
        ends = filter(None, (pod["metadata"].get("deletionTimestamp") for pod in seen.pods))
        if changed and not (seen.completes and self.lacks):
            self._unchanged.renew()
        patient = self.baseline.healthy or bool(self._unchanged.left)
        self.starting, self.ending = patient and bool(starting), patient and any(now < epoch_seconds(end) + OVERDUE for end in ends)
        self._coming = len(coming) if patient and not seen.completes else 0
        if (changed and patient) or self.starting or self.ending:
            self._quiet.renew()

    @property
    def ready(self) -> int:
        """How many ready pods it has."""
        return len(self.seen.serving)

    @property
    def needed(self) -> int:
        """How many it has to have again. A scale-down meanwhile is no loss."""
        return self.baseline.ready if self.seen.replicas is None else min(self.baseline.ready, self.seen.replicas)

    @property
    def expected(self) -> int:
        """How many it is going to have: a pod that is starting, as in a rollout, counts against the tolerance."""
        soon = self.ready + self._coming
        return max(self.needed, soon if self.seen.replicas is None else min(soon, self.seen.replicas))

    @property
    def quiet(self) -> float:
        """The seconds in which none of its pods has started or ended."""
        return self._quiet.seconds - self._quiet.left

    @property
    def lacks(self) -> bool:
        """Whether it has fewer."""
        return self.ready < self.needed

    @property
    def unplaced(self) -> list[KubernetesObject]:
        """Its pods for which the scheduler has no node."""
        return list(filter(why_unschedulable, self.seen.unready))

    @property
    def stalled(self) -> bool:
        """Whether it lacks pods, and waiting will not bring them."""
        if self.unplaced:
            patience = self._unschedulable if self.baseline.healthy else UNSCHEDULABLE
        elif not self.baseline.healthy:
            patience = DEGRADED
        elif self.seen.replicas is None:
            patience = UNCOUNTED
        else:
            return False
        return self.lacks and self.quiet >= min(patience, self._unchanged.seconds)

    def is_new(self, pod: KubernetesObject) -> bool:
        """Tell whether kube-proxy may not know a serving pod yet."""
        return bool(self._propagating[pod["metadata"]["uid"]].left)

    def __str__(self) -> str:
        said = "".join(f" ({pod['metadata']['name']} is unschedulable: {why_unschedulable(pod)})" for pod in self.unplaced[:1])
        return f"has {self.ready} ready pods, and had {self.needed}{said}"
