# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a drain and of the return, and their marks on the Node. Only budgets limit the evictions here; paced_drain.py adds the rest."""

from __future__ import annotations

import json
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, backoff, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.drain_guard import DrainGuard
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.daemon_pods import unready_daemon_pods, with_ready_daemon_sets
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import (
    CORDONED_BY,
    COUNTING,
    DAEMON_SETS,
    EVICTED,
    MAINTENANCE_ANNOTATIONS,
    Pod,
    Workload,
    controller,
    controllers_of,
    eviction,
    identity,
    last_warning,
    leaves,
    lost_for_ever,
    merged,
    not_again,
    noted,
    why_kept,
    workloads,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_label import INCLUSION, excluded_for
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, as_list

PAUSE = 1.0
SIDE_BY_SIDE = 4
# The deadline is for the pods; what is asked afterwards, to say what keeps them, has a bound of its own.
LAST_QUESTION = 15.0
# Not longer: a DaemonSet pod may need a pod that can run only on this node, as calico-node needs Typha.
DAEMONS_BEFORE_UNCORDON = 60.0


class Drain:
    """One node."""

    def __init__(self, node: str, run: str, kubectl: Kubectl, sleep: Callable[[float], None] = time.sleep, guard: DrainGuard | None = None) -> None:
        self.node, self.run = node, run
        self._kubectl, self._sleep, self._guard = kubectl, sleep, guard
        self._evict_unmanaged = False

    def look(self) -> KubernetesObject:
        """Return the Node."""
        return self._kubectl.at_least(LAST_QUESTION).objects("get", "node", self.node)[0]

    def annotations(self, node: KubernetesObject) -> dict[str, str]:
        """Return the Node's annotations."""
        found: dict[str, str] = node["metadata"].get("annotations", {})
        return found

    def patch(self, annotations: dict[str, str | None], **spec: Any) -> None:
        """Change the Node's annotations, and fields of its spec, in one request."""
        body = {"metadata": {"annotations": annotations}, **({"spec": spec} if spec else {})}
        self._kubectl("patch", "node", self.node, "--type=merge", "--patch", json.dumps(body))

    def cordon(self, node: KubernetesObject, marks: dict[str, str | None] | None = None) -> None:
        """Keep new pods away, and remember that it was us; a cordon that somebody else has set is not ours to remember."""
        ours: dict[str, str | None] = dict(marks or {MAINTENANCE: self.run})
        taken = node["spec"].get("unschedulable") and CORDONED_BY not in self.annotations(node)
        if not taken:
            ours[CORDONED_BY] = self.run
        self.patch(ours, **({} if taken else {"unschedulable": True}))

    def all_pods(self) -> list[KubernetesObject]:
        """Return the pods of the node."""
        return self._kubectl.at_least(LAST_QUESTION).objects("get", "pods", "--all-namespaces", f"--field-selector=spec.nodeName={self.node}")

    def pods(self) -> list[KubernetesObject]:
        """Return the pods that have to leave."""
        return [pod for pod in self.all_pods() if leaves(pod)]

    def evict(self, pod: Pod) -> str:
        """Ask the API server to evict a pod; return why it does not."""
        path = f"/api/v1/namespaces/{pod.namespace}/pods/{pod.name}/eviction"
        done = self._kubectl.attempt("create", "--raw", path, "-f", "-", stdin=json.dumps(eviction(pod)), seconds=LAST_QUESTION)
        gone = done.rc == 0 or "NotFound" in done.stderr or "Precondition failed" in done.stderr
        return "" if gone else f"the API server does not evict it: {done.stderr.strip()}"

    def by_name(self, wanted: Sequence[Any]) -> list[KubernetesObject]:
        """Return those of these workloads that exist."""
        versions = {kind: "v1" if kind == "ReplicationController" else "apps/v1" for kind in COUNTING}
        asked = [{"apiVersion": versions[one["kind"]], "kind": one["kind"], "metadata": {"name": one["name"], "namespace": one["namespace"]}} for one in wanted]
        return self._kubectl.at_least(LAST_QUESTION).objects("get", "--ignore-not-found", "-f", "-", stdin=as_list(asked)) if asked else []

    def note(self, pods: Sequence[KubernetesObject], annotations: dict[str, str]) -> None:
        """Remember what has to run again."""
        owners = self.by_name(controllers_of(pods))
        # The Deployments of the ReplicaSets.
        owners += self.by_name(controllers_of(owners))
        wanted = merged(noted(annotations.get(EVICTED)), workloads(pods, owners))
        self.patch({EVICTED: json.dumps(wanted)})

    def begin(self, node: KubernetesObject, marks: dict[str, str | None], awaited: Sequence[KubernetesObject]) -> None:
        """Cordon the node, and remember the workloads of these pods."""
        self.cordon(node, marks)
        if awaited or self.pods():
            self.note(awaited, self.annotations(node))

    def held(self, _waiting: Sequence[KubernetesObject], /) -> dict[Pod, str]:
        """Return the pods whose eviction is not to be asked for yet, with the reason."""
        return {}

    def pause(self) -> float:
        """Return the seconds until the next round of evictions."""
        return backoff(self._kubectl.deadline, PAUSE)

    def timed_out(self, kept: str) -> str:
        """Return the message for pods that are kept for these reasons."""
        return (
            f"{self.node} is not drained after {self._kubectl.deadline.seconds:g} s. {kept}. Nothing is forced: satisfy the budget, with more replicas or by "
            "changing it, allow more time, work on fewer nodes at the same time, or delete these pods yourself"
        )

    def drain(self) -> list[str]:
        """Evict every pod that leaves, and wait until all are gone; return their names."""
        refused: dict[Pod, str] = {}
        evicted: dict[Pod, None] = {}
        leaving = {identity(pod) for pod in self.pods()}
        # By the uid of their controllers, those that have created a pod here since.
        persistent = {""}
        while True:
            node, pods = self.look(), self.pods()
            # One may have been on its way when the node was cordoned. What comes again does so in spite of the cordon, and would for ever: it tolerates all
            # taints, and an empty node is what the scheduler likes best, or its controller says on which node it runs.
            arrived = {identity(pod): (controller(pod) or {"uid": ""})["uid"] for pod in pods if identity(pod) not in leaving}
            leaving.update(pod for pod, owner in arrived.items() if owner not in persistent)
            persistent.update(arrived.values())
            left = [pod for pod in pods if identity(pod) in leaving]
            if not parse_node(node)["ready"]:
                left = [pod for pod in left if not pod["metadata"].get("deletionTimestamp")]
            if not left:
                return [str(pod) for pod in evicted]
            if self.annotations(node).get(MAINTENANCE) != self.run:
                raise Refused(f"{self.node}: another run has taken it over, so this one evicts nothing more")
            if not self._kubectl.deadline.left:
                break
            waiting = [pod for pod in left if not pod["metadata"].get("deletionTimestamp")]
            held = self.held(waiting)
            # One may have been scheduled between the check and the cordon.
            held.update({identity(pod): "has no controller to recreate it" for pod in waiting if not self._evict_unmanaged and lost_for_ever([pod])})
            due = [pod for pod in map(identity, waiting) if pod not in held]
            allowed, refused = self._guard.divide(due) if self._guard else (due, {})
            refused.update(held)
            with ThreadPoolExecutor(max_workers=SIDE_BY_SIDE) as side_by_side:
                refused.update(zip(allowed, side_by_side.map(self.evict, allowed)))
            evicted.update(dict.fromkeys(pod for pod, why in refused.items() if not why))
            self._sleep(self.pause())
        late = self._kubectl.attempt("get", "poddisruptionbudgets", "--all-namespaces", "--output=json", seconds=LAST_QUESTION, late=True)
        budgets = json.loads(late.stdout)["items"] if late.rc == 0 else []
        raise Refused(self.timed_out("; ".join(why_kept(left, budgets, refused))))

    def enter(self, drain: bool, check_mode: bool, evict_unmanaged: bool = False) -> dict[str, Any]:
        """Mark the node, and drain it if so wanted."""
        node = self.look()
        annotations = self.annotations(node)
        others = bool(node["spec"].get("unschedulable")) and CORDONED_BY not in annotations
        present = self.all_pods()
        pods = [pod for pod in present if drain and leaves(pod)]
        bare, self._evict_unmanaged = lost_for_ever(pods), evict_unmanaged
        if bare and not evict_unmanaged:
            raise Refused(
                f"{self.node}: no controller would recreate {', '.join(bare)}, so nothing is evicted. Delete what is not needed, or let a Deployment or "
                "another workload have it"
            )
        try:
            given_up = self._guard.check() if self._guard and pods else set()
        except Refused:
            if check_mode or CORDONED_BY not in annotations:
                raise
            # A webhook that an interrupted drain has evicted may have no other node.
            self.patch({CORDONED_BY: None}, unschedulable=None)
            return self.enter(drain, check_mode, evict_unmanaged)
        if not check_mode:
            marks = {MAINTENANCE: self.run, DAEMON_SETS: with_ready_daemon_sets(annotations.get(DAEMON_SETS, ""), present) or None}
            if drain:
                self.begin(node, marks, [pod for pod in pods if str(identity(pod)) not in given_up])
                return {"changed": True, "evicted": self.drain(), "cordoned_by_others": others}
            self.patch(marks)
        would = bool(pods) or annotations.get(MAINTENANCE) != self.run
        return {"changed": would, "evicted": [str(identity(pod)) for pod in pods], "cordoned_by_others": others}

    def missing(self, wanted: Sequence[Any]) -> list[str]:
        """Say what does not run again yet."""
        return not_again(wanted, self.by_name(wanted))

    def missing_at_last(self, annotations: dict[str, str]) -> list[str]:
        """Wait until all that was evicted runs again; say what does not."""
        wanted = noted(annotations.get(EVICTED))
        for _attempt in attempts(self._kubectl.deadline, PAUSE, self._sleep, eager=True):
            if not self.missing(wanted):
                return []
        found = self.by_name(wanted)
        return [f"{text}{self.warning_about(one)}" for one in wanted for text in not_again([one], found)]

    def warning_about(self, workload: Workload) -> str:
        """Return the cluster's own words on why a workload lacks pods, in brackets."""
        asked = ("get", "events", f"--namespace={workload['namespace']}", "--field-selector=type=Warning", "--output=json")
        late = self._kubectl.attempt(*asked, seconds=LAST_QUESTION, late=True)
        said = last_warning(workload, json.loads(late.stdout)["items"] if late.rc == 0 else [])
        return f" ({said})" if said else ""

    def unready_daemons(self, annotations: dict[str, str], booted: float, deadline: Deadline) -> list[Pod]:
        """Wait until the DaemonSet pods that were ready are ready again; return those that are not."""
        wanted = annotations.get(DAEMON_SETS, "")
        return last_problem(lambda: unready_daemon_pods(wanted, self.all_pods(), booted), deadline, PAUSE, self._sleep, eager=True) if wanted else []

    def moved(self, check_mode: bool) -> dict[str, Any]:
        """Wait until what was evicted runs elsewhere."""
        node = self.look()
        missing = [] if check_mode else self.missing_at_last(self.annotations(node))
        if missing:
            raise Refused(
                f"after {self._kubectl.deadline.seconds:g} s not all pods evicted from {self.node} are running elsewhere: {'; '.join(missing)}. "
                "The other nodes may have no room for it"
            )
        return {"changed": False, "evicted": [], "cordoned_by_others": bool(node["spec"].get("unschedulable")) and CORDONED_BY not in self.annotations(node)}

    def set_suspended(self, wanted: bool, check_mode: bool) -> dict[str, Any]:
        """Keep a node in maintenance, or allow it to leave."""
        node = self.look()
        annotations = self.annotations(node)
        changed = (SUSPENDED in annotations) is not wanted
        if changed and not check_mode:
            if wanted:
                # It has no cordon yet if its drain was skipped.
                self.cordon(node, {MAINTENANCE: self.run, SUSPENDED: self.run})
            else:
                self.patch({SUSPENDED: None})
        return {"changed": changed, "evicted": [], "cordoned_by_others": bool(node["spec"].get("unschedulable")) and CORDONED_BY not in annotations}

    def await_return(self, annotations: dict[str, str]) -> None:
        """Raise Refused unless the evicted workloads become as ready as they were."""
        missing = self.missing_at_last(annotations)
        if missing:
            raise Refused(
                f"{self.node} is uncordoned, but after {self._kubectl.deadline.seconds:g} s not all evicted pods are running again: "
                f"{'; '.join(missing)}. Correct that, and repeat the run"
            )

    def leave(self, check_mode: bool, booted: float = 0.0, keep_mark: bool = False) -> dict[str, Any]:
        """Let pods back, wait for those that were evicted and for the DaemonSets, and take the marks off."""
        node = self.look()
        annotations = self.annotations(node)
        if SUSPENDED in annotations and not check_mode:
            raise Refused(f"{self.node} is suspended: only quorum.kubeadm.resume_node returns it to service")
        ours = CORDONED_BY in annotations
        others = bool(node["spec"].get("unschedulable")) and not ours
        changed = any(name in annotations for name in MAINTENANCE_ANNOTATIONS) or bool(excluded_for(node))
        if changed and not check_mode:
            deadline = self._kubectl.deadline
            unready = self.unready_daemons(annotations, booted, deadline.anew(min(DAEMONS_BEFORE_UNCORDON, deadline.seconds / 2)))
            if ours:
                self.patch({CORDONED_BY: None}, unschedulable=None)
            if unready and (unready := self.unready_daemons(annotations, booted, deadline)):
                raise Refused(
                    f"{self.node} is {'cordoned' if others else 'not cordoned'}, and after {deadline.seconds:g} s these DaemonSet pods are not ready "
                    f"there again: {', '.join(map(str, unready))}. See `kubectl describe pod -n {unready[0].namespace} {unready[0].name}`. To continue "
                    f"without them, run `kubectl annotate node {self.node} {DAEMON_SETS}-` and repeat the run"
                )
            if excluded_for(node):
                self._kubectl.at_least(LAST_QUESTION)("patch", "node", self.node, "--type=merge", "--patch", json.dumps(INCLUSION))
            self.await_return(annotations)
            self.patch({MAINTENANCE: self.run if keep_mark else None, EVICTED: None, DAEMON_SETS: None})
        return {"changed": changed, "evicted": [], "cordoned_by_others": others}
