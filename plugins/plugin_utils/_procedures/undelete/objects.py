# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What of an object in a backup can go back into a cluster."""

from __future__ import annotations

import copy
import json
from collections.abc import Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import UNFINISHED
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import MIRROR, controller
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, condition

TOKEN = "kubernetes.io/service-account-token"
# Each kind, with the controllers that create it again.
RECREATED = {
    "ReplicaSet": ("Deployment",),
    "ControllerRevision": ("StatefulSet", "DaemonSet"),
    "Job": ("CronJob",),
    "EndpointSlice": ("Service", "Endpoints"),
    "PersistentVolumeClaim": ("Pod",),
    "ResourceClaim": ("Pod",),
}
# They describe what ran when the backup was taken.
TRANSIENT = ("leases.coordination.k8s.io", "csistoragecapacities.storage.k8s.io", "podcertificaterequests.certificates.k8s.io", "ciliumendpoints.cilium.io")
# The cluster sets them for one incarnation of an object.
ANNOTATIONS = (
    UNFINISHED,
    "deployment.kubernetes.io/revision",
    "deprecated.daemonset.template.generation",
    "kubernetes.io/service-account.uid",
    "pv.kubernetes.io/bind-completed",
    "pv.kubernetes.io/bound-by-controller",
    "volume.kubernetes.io/selected-node",
)
SNAPSHOTS = ("volumesnapshots.snapshot.storage.k8s.io", "volumegroupsnapshots.groupsnapshot.storage.k8s.io")
# By these, custom resources that run once say that they have: those of Tekton, Velero, Argo Workflows and CloudNativePG.
FINISHED = ("completionTime", "completionTimestamp", "finishedAt", "stoppedAt")
JOB_LABELS = ("controller-uid", "batch.kubernetes.io/controller-uid")


def is_recreated(resource: str, thing: KubernetesObject) -> bool:
    """Whether the cluster makes it again by itself, or has no use for it."""
    metadata, owner = thing["metadata"], controller(thing)
    if resource == "pods":
        return bool(owner) or MIRROR in metadata.get("annotations", {})
    if resource == "endpoints":
        # Before 1.33 the controller sets no label of its own, but it names the pods.
        has_pods = any(
            "targetRef" in one for subset in thing.get("subsets", []) for one in (*subset.get("addresses", []), *subset.get("notReadyAddresses", []))
        )
        return has_pods or not thing.get("subsets") or "endpoints.kubernetes.io/managed-by" in metadata.get("labels", {})
    if (resource, metadata["name"]) == ("configmaps", "kube-root-ca.crt") or resource in TRANSIENT:
        return True
    return owner is not None and owner["kind"] in RECREATED.get(thing["kind"], ())


def why_not(resource: str, thing: KubernetesObject) -> str:
    """Why it must not be created again."""
    # A claim outlasts its deletion while its pod runs, and without it the workload would get an empty volume.
    if "deletionTimestamp" in thing["metadata"] and resource not in ("persistentvolumeclaims", "persistentvolumes"):
        return "it was being deleted when the backup was taken"
    if resource == "jobs.batch" and any(
        condition(thing, kind).get("status") == "True" for kind in ("Complete", "Failed", "SuccessCriteriaMet", "FailureTarget")
    ):
        return "it had finished, and would run again"
    if resource in SNAPSHOTS:
        return "it would take a new snapshot under the old name"
    if resource != "jobs.batch" and isinstance(status := thing.get("status"), dict) and any(status.get(field) for field in FINISHED):
        return "it had finished, and would run again"
    if resource == "pods" and thing["spec"].get("restartPolicy") != "Always":
        return "it runs once, and would run again"
    return "only its kubelet registers a Node: run `ansible-playbook quorum.kubeadm.repair`" if resource == "nodes" else ""


def _without(mapping: dict[str, Any], field: str, names: tuple[str, ...]) -> None:
    kept = {name: value for name, value in (mapping.pop(field, None) or {}).items() if name not in names}
    mapping.update({field: kept} if kept else {})


def manifest(resource: str, thing: KubernetesObject) -> KubernetesObject:
    """Return the object without its status, its owners, and what else belongs to the one that was deleted."""
    made = copy.deepcopy({name: value for name, value in thing.items() if name != "status"})
    metadata = made["metadata"] = {
        name: value for name, value in made["metadata"].items() if name in ("name", "namespace", "labels", "annotations", "finalizers")
    }
    spec = made.get("spec", {})
    _without(metadata, "annotations", ANNOTATIONS)
    if resource == "jobs.batch" and not spec.get("manualSelector"):
        spec.pop("selector", None)
        _without(metadata, "labels", JOB_LABELS)
        _without(spec["template"].get("metadata", {}), "labels", JOB_LABELS)
    elif resource == "pods":
        # A node that the scheduler has chosen has no field manager.
        for field in ("ephemeralContainers", *([] if '"f:nodeName"' in json.dumps(thing["metadata"].get("managedFields")) else ["nodeName"])):
            spec.pop(field, None)
    elif resource == "secrets" and made.get("type") == TOKEN:
        _without(made, "data", ("token", "ca.crt", "namespace"))
    elif resource == "persistentvolumes":
        _without(spec, "claimRef", ("uid", "resourceVersion"))
    return made


def differences(one: Any, other: Any, path: str = "") -> Iterator[str]:
    """Yield the paths of the fields that differ, and never a value."""
    if isinstance(one, dict) and isinstance(other, dict):
        for name in sorted({*one, *other}):
            yield from differences(one.get(name), other.get(name), f"{path}.{name}" if path else name)
    elif isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        for number, (mine, theirs) in enumerate(zip(one, other, strict=True)):
            yield from differences(mine, theirs, f"{path}[{number}]")
    elif one != other:
        yield path
