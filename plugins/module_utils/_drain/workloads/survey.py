# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One compact reading of the nodes and workloads of a cluster, from which the plan's interruptions and each wave follow."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from typing import NamedTuple, Protocol, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import controller, leaves
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.operators import MACHINES, is_machine, migrates
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Needs, Placement, occupies, runs_alone
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.jobs import JobPod, why_fatal
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, may_replace_first, serves, tolerance, top_of, workload_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

ZONE = "topology.kubernetes.io/zone"
ACTIVE = "status.phase!=Succeeded,status.phase!=Failed"


class Pages(Protocol):
    """Lists the objects at a path of the API, as Api.pages does."""

    def __call__(self, path: str, field_selector: str = "", metadata_only: bool = False) -> Iterable[KubernetesObject]:
        """Yield them."""


class SurveyedNode(TypedDict):
    """A node."""

    name: str
    zone: str
    room: dict[str, int]
    """The allocatable resources that no pod requests, in thousandths of their units."""


class PodGroup(TypedDict):
    """Ready pods of one workload that differ only in their node."""

    ready: dict[str, int]
    """By node."""
    budgets: list[str]
    requests: dict[str, int]
    """Of one pod, as `room`."""
    alone: bool
    """Whether no node takes two of them."""
    places: int
    """Bit i is set if the survey's node i surely accepts a replacement if it has room. The bit of a pod's own node means nothing for that pod."""


class SurveyedWorkload(TypedDict):
    """A workload that has a ready pod."""

    name: str
    kind: str
    top: str
    """The operator's object above it, or its own name."""
    ready: int
    tolerance: int
    groups: list[PodGroup]


class SurveyedBudget(TypedDict):
    """A PodDisruptionBudget."""

    allowed: int
    operated: bool
    """Whether it has a controller, which may change it during a drain."""


class Survey(TypedDict):
    """What a wave is chosen from."""

    nodes: list[SurveyedNode]
    workloads: list[SurveyedWorkload]
    budgets: dict[str, SurveyedBudget]
    """By namespace and name."""


class Replica(NamedTuple):
    """A pod that a drain evicts."""

    needs: Needs
    ready: bool
    may_replace_first: bool
    empty_dirs: tuple[str, ...]
    """The medium of each emptyDir volume."""


def _essentials(workload: KubernetesObject) -> KubernetesObject:
    metadata = {"namespace": workload["metadata"]["namespace"], "ownerReferences": workload["metadata"].get("ownerReferences", [])}
    return {"metadata": metadata, "spec": {name: value for name, value in workload.get("spec", {}).items() if name in ("replicas", "strategy", "paused")}}


class Reading:
    """The pods by workload. Each list is read at most once. A pod without a controller is a workload of the kind Pod."""

    def __init__(self, pages: Pages) -> None:
        self._pages = pages
        self._controllers: dict[str, dict[tuple[str, str], KubernetesObject]] = {}
        self.placement = Placement(pages("/api/v1/nodes"), pages("/api/v1/persistentvolumes"))
        self.workloads: dict[Owner, list[Replica]] = {}
        self._job_pods: dict[str, JobPod] = {}
        for pod in filter(occupies, pages("/api/v1/pods", ACTIVE)):
            needs = self.placement.add(pod)
            if leaves(pod):
                self._add(pod, needs)

    def _add(self, pod: KubernetesObject, needs: Needs) -> None:
        owner = workload_of(pod, self.lookup) or Owner("Pod", needs.namespace, pod["metadata"]["name"], "v1")
        first = may_replace_first(self.lookup(owner), pod, lambda claim: self._access_modes.get((needs.namespace, claim), []))
        media = tuple(one["emptyDir"].get("medium", "") for one in pod["spec"].get("volumes", []) if "emptyDir" in one)
        self.workloads.setdefault(owner, []).append(Replica(needs, serves(pod), first, media))
        if owner.is_job:
            self._job_pods[needs.name] = JobPod.of(pod)

    @cached_property
    def _jobs(self) -> dict[tuple[str, str], KubernetesObject]:
        named = (((one["metadata"]["namespace"], one["metadata"]["name"]), one) for one in self._pages("/apis/batch/v1/jobs"))
        return {name: one for name, one in named if Owner("Job", *name, "batch/v1") in self.workloads}

    def why_fatal(self, job: Owner, pods: Iterable[Replica], evicted: bool) -> str:
        """Say why a Job fails for good without these pods."""
        return why_fatal(self._jobs.get((job.namespace, job.name)), [self._job_pods[pod.needs.name] for pod in pods], evicted)

    @cached_property
    def allowances(self) -> dict[str, int]:
        """How many evictions its PodDisruptionBudget allows now, by pod."""
        return {
            pod.name: budget.get("status", {}).get("disruptionsAllowed", 0)
            for budget in self._pages("/apis/policy/v1/poddisruptionbudgets")
            for pod in self.placement.pods(budget["metadata"]["namespace"], budget["spec"].get("selector"))
        }

    @cached_property
    def _access_modes(self) -> dict[tuple[str, str], list[str]]:
        claims = self._pages("/api/v1/persistentvolumeclaims")
        return {(one["metadata"]["namespace"], one["metadata"]["name"]): one["spec"].get("accessModes", []) for one in claims}

    @cached_property
    def _migrating(self) -> set[tuple[str, str]]:
        return {(one["metadata"]["namespace"], one["metadata"]["name"]) for one in self._pages(MACHINES) if migrates(one)}

    def migrates(self, owner: Owner) -> bool:
        """Tell whether a workload is a virtual machine that keeps running while it moves."""
        return is_machine(owner.kind, owner.api_version) and (owner.namespace, owner.name) in self._migrating

    def lookup(self, owner: Owner) -> KubernetesObject | None:
        """Return what the model needs of a built-in controller: its owners, and a Deployment's replicas and strategy."""
        if not owner.is_built_in:
            return None
        if owner.kind not in self._controllers:
            found = self._pages(path_of(owner.api_version, f"{owner.kind.lower()}s"), metadata_only=owner.kind != "Deployment")
            self._controllers[owner.kind] = {(one["metadata"]["namespace"], one["metadata"]["name"]): _essentials(one) for one in found}
        return self._controllers[owner.kind].get((owner.namespace, owner.name))


def _groups(ready: Iterable[Needs], placement: Placement, covering: dict[str, list[str]]) -> list[PodGroup]:
    groups: dict[object, PodGroup] = {}
    for pod in ready:
        budgets, alone, places = covering.get(pod.name, []), runs_alone(pod), 0 if pod.in_doubt else placement.places(pod, room=False)
        new = PodGroup(ready={}, budgets=budgets, requests=pod.requests, alone=alone, places=places)
        counts = groups.setdefault((places, alone, *budgets, *pod.requests.items()), new)["ready"]
        counts[pod.node] = counts.get(pod.node, 0) + 1
    return list(groups.values())


def read_survey(pages: Pages) -> Survey:
    """Read the cluster. Pods of DaemonSets and static pods take room, and belong to no workload."""
    reading = Reading(pages)
    placement = reading.placement
    nodes = [SurveyedNode(name=name, zone=labels.get(ZONE, ""), room=placement.room(name)) for name, labels in placement.labels.items()]
    survey = Survey(nodes=nodes, workloads=[], budgets={})
    covering: dict[str, list[str]] = {}
    for budget in pages("/apis/policy/v1/poddisruptionbudgets"):
        name = f"{budget['metadata']['namespace']}/{budget['metadata']['name']}"
        survey["budgets"][name] = SurveyedBudget(allowed=budget.get("status", {}).get("disruptionsAllowed", 0), operated=controller(budget) is not None)
        for pod in placement.pods(budget["metadata"]["namespace"], budget["spec"].get("selector")):
            covering.setdefault(pod.name, []).append(name)
    for owner, replicas in reading.workloads.items():
        ready = [one.needs for one in replicas if one.ready]
        if ready:
            top, spare, groups = str(top_of(owner, reading.lookup)), tolerance(reading.lookup(owner)), _groups(ready, placement, covering)
            survey["workloads"].append(SurveyedWorkload(name=str(owner), kind=owner.kind, top=top, ready=len(ready), tolerance=spare, groups=groups))
    return survey
