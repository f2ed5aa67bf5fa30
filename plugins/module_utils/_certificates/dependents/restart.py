# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restart pods across the cluster: first the workloads that the replacements of the others need."""

from __future__ import annotations

import time
from collections.abc import Collection, Hashable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import NODE_DNS
from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.cluster_view import ClusterView, is_daemon_set
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.report import counted, section
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.workload_restart import Outcome, Run, Settings, WorkloadRestart
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import Webhook
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import MIRROR, Pod, identity
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport

PAUSE = 0.5
SIDE_BY_SIDE = 10
STAGES = PROXY, NETWORK_SERVERS, NETWORK, DNS, WEBHOOKS, OTHERS = range(6)
# In any namespace: operators and upstream manifests have their own.
_AGENTS = {*(one.daemon_set for one in POD_NETWORKS.values()), "antrea-agent", "canal", "kube-multus-ds", "kube-ovn-cni", "kube-router", "weave-net"}
_SERVERS = ("calico-typha", "cilium-operator")
STATIC = "it is a static pod; on one host at a time, move its manifest away, and back when the pod is gone"


class Restart:
    """One run of the module pod_restart."""

    def __init__(
        self,
        transport: Transport,
        webhooks: Sequence[Webhook],
        settings: Settings,
        timeout: Deadline,
        *,
        sleep: Callable[[float], None] = time.sleep,
        now: Callable[[], float] = time.time,
    ) -> None:
        self._view, self.outcome = ClusterView(Api(transport), webhooks), Outcome()
        self._run = Run(self._view, transport, settings, timeout, timeout.anew(settings.job_timeout), self.outcome)
        self._sleep, self._now = sleep, now
        self._pods: dict[Owner, set[Pod]] = {}
        self._stranded: set[Pod] = set()
        # How many pods had been restarted when each workload was last worked on.
        self._ended: dict[Owner, int] = {}

    def _find(self, wanted: Collection[Pod]) -> None:
        for pod in self._view.api.pages(path_of("v1", "pods"), ACTIVE):
            which = identity(pod)
            if which not in wanted or pod["metadata"].get("deletionTimestamp") or not pod["spec"].get("nodeName"):
                continue
            owner = self._view.workload(pod) or Owner("Pod", which.namespace, which.name, "")
            self._pods.setdefault(owner, set()).add(which)
            is_static = MIRROR in pod["metadata"].get("annotations", {})
            if reason := STATIC if is_static else self._view.why_stranded(owner, pod):
                self._stranded.add(which)
                self.outcome.left[which] = owner, reason

    def _stage(self, owner: Owner) -> int:
        if is_daemon_set(owner) and owner.name in ("kube-proxy", *_AGENTS):
            return PROXY if owner.name == "kube-proxy" else NETWORK
        if owner.name in _SERVERS:
            return NETWORK_SERVERS
        # A working DNS stays up while it is restarted, so nothing has to wait for it.
        if self._run.settings.broken and owner.namespace == "kube-system" and owner.name in ("coredns", NODE_DNS):
            return DNS
        return OTHERS if self._view.webhooks.pods.keys().isdisjoint(map(str, self._pods[owner])) else WEBHOOKS

    def _work(self, stage: int, owners: Sequence[Owner]) -> None:
        """The workloads of one queue take turns: those of one operator's object, and all of an early stage."""
        queues: dict[Hashable, list[Owner]] = {}
        for owner in sorted(owners, key=lambda one: (one.is_job, one)):
            queues.setdefault(self._view.top(owner) if stage == OTHERS else stage, []).append(owner)
        active: dict[Hashable, WorkloadRestart] = {}
        try:
            while keys := [key for key, queue in queues.items() if queue][:SIDE_BY_SIDE]:
                for key in keys:
                    owner = queues[key][0]
                    one = active[key] = active.get(key) or WorkloadRestart(owner, self._pods[owner], self._run)
                    if one.step(self._now()):
                        active.pop(key).put_back()
                        self._ended[queues[key].pop(0)] = len(self.outcome.restarted)
                        if one.failing and stage <= NETWORK and not self._run.settings.broken:
                            raise Refused(f"no further pod is restarted, because new pods need {owner}: {one.failing}")
                self._sleep(PAUSE)
        except Refused:
            for one in active.values():
                # The next run tries again.
                with suppress(Refused):
                    one.put_back()
            raise

    def restart(self, pods: Collection[Pod], check_mode: bool = False) -> None:
        """Replace those of the pods that still exist; raise Refused if a healthy workload does not recover."""
        self._find(set(pods))
        due = {owner for owner, own in self._pods.items() if own - self._stranded}
        if check_mode:
            for owner in due:
                WorkloadRestart(owner, self._pods[owner], self._run).predict()
            return
        while due:
            for stage in STAGES:
                self._work(stage, [owner for owner in due if self._stage(owner) == stage])
            # What kept a pod may have been restarted since, such as a broken webhook. Each further round needs a restart, so they end.
            kept = {pod: owner for pod, (owner, _reason) in self.outcome.left.items() if pod not in self._stranded}
            again = [pod for pod, owner in kept.items() if self._ended[owner] < len(self.outcome.restarted)]
            due = {self.outcome.left.pop(pod)[0] for pod in again}


def result_of(outcome: Outcome, check_mode: bool) -> Mapping[str, Any]:
    """Return the module's result."""
    left = [{"pod": str(pod), "workload": str(owner), "reason": reason} for pod, (owner, reason) in sorted(outcome.left.items())]
    report = section("Would be restarted" if check_mode else "Restarted", counted(map(str, outcome.restarted.values())))
    for effect, owners in sorted(outcome.effects.items()):
        report += section(effect, sorted(map(str, owners)))
    report += section("Not restarted", counted(f"{one['workload']}: {one['reason']}" for one in left))
    return {"changed": bool(outcome.restarted), "restarted": sorted(map(str, outcome.restarted)), "left": left, "report": report}
