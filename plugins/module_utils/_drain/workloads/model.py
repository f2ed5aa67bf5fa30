# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which workload a pod belongs to, and how many pods a workload without a PodDisruptionBudget may lack."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Callable, NamedTuple, Optional

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import COUNTING, controller, is_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

BUILT_IN = {kind: "v1" if kind == "ReplicationController" else "apps/v1" for kind in COUNTING}
# Disks that a pod names without a claim, and that two nodes cannot write to.
_DISKS = {"awsElasticBlockStore", "azureDisk", "cinder", "fc", "gcePersistentDisk", "iscsi", "portworxVolume", "rbd", "vsphereVolume"}


class Owner(NamedTuple):
    """A controller of pods."""

    kind: str
    namespace: str
    name: str
    api_version: str = "apps/v1"

    def __str__(self) -> str:
        return f"{self.kind} {self.namespace}/{self.name}"

    @property
    def is_built_in(self) -> bool:
        """Whether it is one of Kubernetes' kinds with spec.replicas and spec.selector."""
        return BUILT_IN.get(self.kind) == self.api_version

    @property
    def is_job(self) -> bool:
        """Whether it is a Job, whose pods serve nobody."""
        return (self.kind, self.api_version) == ("Job", "batch/v1")


Lookup = Callable[[Owner], Optional[KubernetesObject]]
"""Returns a controller, with at least its namespace and ownerReferences. It is asked only for built-in kinds."""


def owner_of(thing: Mapping[str, Any] | None) -> Owner | None:
    """Return the controller of an object."""
    found = controller(thing) if thing else None
    return Owner(found["kind"], thing["metadata"]["namespace"], found["name"], found.get("apiVersion", "apps/v1")) if thing and found else None


def workload_of(pod: Mapping[str, Any], lookup: Lookup) -> Owner | None:
    """Return the controller whose pods can stand in for this one: its own, or that of its ReplicaSet."""
    owner = owner_of(pod)
    return (owner_of(lookup(owner)) if owner and owner.is_built_in and owner.kind == "ReplicaSet" else None) or owner


def top_of(workload: Owner, lookup: Lookup) -> Owner:
    """Return the operator's object above a workload, or the workload itself.

    Workloads under one object may be replicas of each other (a Deployment for each Ceph monitor) or unrelated (monitors and gateways). So each keeps its own
    tolerance, and they take turns.
    """
    return (owner_of(lookup(workload)) if workload.is_built_in else None) or workload


def serves(pod: Mapping[str, Any]) -> bool:
    """Tell whether a pod counts as ready. A terminating one keeps its condition for a while."""
    return is_ready(pod) and not pod["metadata"].get("deletionTimestamp")


def _rolling(workload: Mapping[str, Any] | None, field: str) -> tuple[int, bool]:
    """Return a number of a Deployment's rolling update, and whether it is a percentage. Only Deployments have spec.strategy.rollingUpdate."""
    value = str((workload or {}).get("spec", {}).get("strategy", {}).get("rollingUpdate", {}).get(field, 0))
    return int(value.rstrip("%")), value.endswith("%")


def tolerance(workload: Mapping[str, Any] | None) -> int:
    """Return how many pods may be missing: a Deployment's maxUnavailable, at least one and never all of several. Pass None for an operator's kind."""
    number, is_percentage = _rolling(workload, "maxUnavailable")
    replicas: int = (workload or {}).get("spec", {}).get("replicas", 1)
    return max(1, min(number * replicas // 100 if is_percentage else number, replicas - 1))


def is_steered(workload: Mapping[str, Any] | None) -> bool:
    """Tell whether somebody else decides when a Deployment gets pods: an operator, which may count them, or whoever has paused it."""
    return bool(workload and (workload["spec"].get("paused") or controller(workload)))


def may_replace_first(workload: Mapping[str, Any] | None, pod: Mapping[str, Any], access_modes: Callable[[str], Iterable[str]]) -> bool:
    """Tell whether a pod is the one replica of a Deployment that may have a second on another node. `access_modes` takes the name of a claim."""
    if not workload or workload["spec"].get("replicas", 1) != 1 or not _rolling(workload, "maxSurge")[0]:
        return False
    volumes = pod["spec"].get("volumes", [])
    claimed = (access_modes(one["persistentVolumeClaim"]["claimName"]) for one in volumes if "persistentVolumeClaim" in one)
    return all(map(_DISKS.isdisjoint, volumes)) and all({"ReadWriteMany", "ReadOnlyMany"}.intersection(modes) for modes in claimed)
