# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read workloads and volumes during a drain. It polls, so it reads no more than it needs."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping
from functools import cache
from hashlib import sha256
from typing import Any
from urllib.parse import urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.pods import claims
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import leaves
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Placement
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import Observed
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import Owner, owner_of, top_of, workload_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

CSI = "kubernetes.io/csi/"
_OPERATORS = {"In": "{} in ({})", "NotIn": "{} notin ({})", "Exists": "{}", "DoesNotExist": "!{}"}


def _label_query(definition: KubernetesObject) -> str:
    selector: Mapping[str, Any] = definition["spec"]["selector"]
    if definition["kind"] == "ReplicationController":
        selector = {"matchLabels": selector}
    terms = [f"{key}={value}" for key, value in selector.get("matchLabels", {}).items()]
    terms += [_OPERATORS[one["operator"]].format(one["key"], ",".join(one.get("values", []))) for one in selector.get("matchExpressions", [])]
    return urlencode({"labelSelector": ",".join(terms)})


def _path(owner: Owner) -> str:
    return path_of(owner.api_version, f"{owner.kind.lower()}s", owner.namespace, owner.name)


def _recovered(node: KubernetesObject) -> KubernetesObject:
    """Return a Node without the taints of its conditions and of agents that are starting."""
    taints = [one for one in node["spec"].get("taints", []) if not one["key"].startswith("node.kubernetes.io/") and not one["key"].endswith("not-ready")]
    return {**node, "spec": {**node["spec"], "taints": taints}}


class Reader:
    """What does not change during a drain is read once."""

    def __init__(self, api: Api) -> None:
        self.api, self._once = api, cache(api.get)

    def _lookup(self, owner: Owner) -> KubernetesObject | None:
        return self._once(_path(owner), True)

    def workload(self, pod: KubernetesObject) -> Owner | None:
        """Return a pod's workload."""
        return workload_of(pod, self._lookup)

    def top(self, workload: Owner) -> Owner:
        """Return a workload's top controller."""
        return top_of(workload, self._lookup)

    def job(self, owner: Owner) -> KubernetesObject | None:
        """Return a Job as it is now."""
        return self.api.get(_path(owner))

    def node(self, name: str) -> KubernetesObject | None:
        """Return a Node."""
        return self.api.get(path_of("v1", "nodes", name=name))

    def pods(self, node: str) -> list[KubernetesObject]:
        """Return the pods of a node."""
        return self.api.items(f"/api/v1/pods?fieldSelector=spec.nodeName={node}")

    def budgets(self, namespace: str) -> list[KubernetesObject]:
        """Return the PodDisruptionBudgets of a namespace."""
        return self.api.items(path_of("policy/v1", "poddisruptionbudgets", namespace))

    def _operators_replicas(self, owner: Owner) -> int | None:
        resources = {one["name"]: one for one in (self._once(path_of(owner.api_version, "")) or {}).get("resources", [])}
        plural = next((name for name, one in resources.items() if one["kind"] == owner.kind and "/" not in name), None)
        if plural is None:
            return None
        path = path_of(owner.api_version, plural, owner.namespace if resources[plural]["namespaced"] else "", owner.name)
        found = self.api.get(path, metadata_only=True)
        if found is None or found["metadata"].get("deletionTimestamp"):
            return 0
        # The number is left out both if it is 0 and if the object leaves it to the operator.
        return (self.api.get(f"{path}/scale") or {}).get("spec", {}).get("replicas") if f"{plural}/scale" in resources else None

    def _wanted(self, owner: Owner) -> tuple[int | None, KubernetesObject | None]:
        if owner.is_built_in:
            found = self.api.get(_path(owner))
            return found["spec"].get("replicas", 1) if found and not found["metadata"].get("deletionTimestamp") else 0, found
        try:
            return self._operators_replicas(owner), None
        except Refused:
            # Its conversion webhook may have been evicted.
            return None, None

    def observe(self, workloads: Collection[Owner]) -> dict[Owner, Observed]:
        """Read workloads. The pods under one top controller come from one list, and so from one moment."""
        wanted = {owner: self._wanted(owner) for owner in workloads}
        tops = [self.top(owner) for owner in workloads]
        lists: dict[tuple[str, str], set[Owner]] = {}
        for owner, (replicas, definition) in wanted.items():
            if replicas != 0:
                lists.setdefault((owner.namespace, _label_query(definition) if definition and tops.count(self.top(owner)) == 1 else ""), set()).add(owner)
        pods: dict[Owner, list[KubernetesObject]] = {}
        for (namespace, query), owners in lists.items():
            path = path_of("v1", "pods", namespace)
            for pod in filter(leaves, self.api.items(f"{path}?{query}") if query else self.api.pages(path)):
                # Earlier releases have recorded the ReplicaSets of operators.
                for owner in owners.intersection([self.workload(pod), owner_of(pod)]):
                    pods.setdefault(owner, []).append(pod)
        return {owner: Observed(pods.get(owner, []), *wanted[owner]) for owner in workloads}

    def claim(self, pod: KubernetesObject, name: str) -> Mapping[str, Any]:
        """Return the spec of a pod's PersistentVolumeClaim."""
        return dict((self._once(path_of("v1", "persistentvolumeclaims", pod["metadata"]["namespace"], name)) or {}).get("spec", {}))

    def _volume_names(self, pods: Iterable[KubernetesObject]) -> Iterator[str]:
        for pod in pods:
            ephemeral = [f"{pod['metadata']['name']}-{one['name']}" for one in pod["spec"].get("volumes", []) if "ephemeral" in one]
            yield from filter(None, (self.claim(pod, name).get("volumeName") for name in (*claims(pod), *ephemeral)))

    def placement(self, asked: Iterable[KubernetesObject], others: Iterable[KubernetesObject] = (), lasting: bool = False) -> Placement:
        """Return what judges the asked pods. It knows only these other pods, so lack of room is left to the scheduler; with `lasting`, temporary taints too."""
        volumes = [self._once(path_of("v1", "persistentvolumes", name=name)) for name in self._volume_names(asked)]
        nodes = self.api.pages(path_of("v1", "nodes"))
        return Placement(map(_recovered, nodes) if lasting else nodes, filter(None, volumes), others)

    def attached(self, node: KubernetesObject, staying: Iterable[KubernetesObject]) -> list[str]:
        """Return the PersistentVolumes that a CSI driver has attached to a node, and that none of these pods uses."""
        names = set()
        for one in node.get("status", {}).get("volumesAttached", []):
            if one["name"].startswith(CSI):
                driver, _mark, handle = one["name"].removeprefix(CSI).partition("^")
                # VolumeAttachments cannot be listed by node; see getAttachmentName in pkg/volume/csi.
                digest = sha256(f"{handle}{driver}{node['metadata']['name']}".encode()).hexdigest()
                attachment = self.api.get(path_of("storage.k8s.io/v1", "volumeattachments", name=f"csi-{digest}"))
                names.add(attachment["spec"]["source"].get("persistentVolumeName", "") if attachment else "")
        return sorted(names - {"", *self._volume_names(staying)}) if names else []
