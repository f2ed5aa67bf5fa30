# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The PersistentVolumes whose data are on the disks of nodes."""

from __future__ import annotations

import re
from collections import defaultdict
from typing import Any, Iterator, Mapping, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import Node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject

NAME_FIELD = "metadata.name"
# Topology keys of CSI drivers that mean one machine, such as topology.topolvm.io/node and openebs.io/nodeid. A volume of a zone outlives its nodes.
NODE_KEY = re.compile(r"(node|host)[-_]?(name|id)?$", re.IGNORECASE)


class LocalVolume(TypedDict):
    """A volume that has or had a claim."""

    name: str
    claim: str
    released: bool
    path: str
    """Empty for a volume of a CSI driver."""
    nodes: list[str]


class NodeIndex:
    """Evaluates node selectors by an index: there may be thousands of both nodes and volumes."""

    def __init__(self, labels: Mapping[str, Mapping[str, str]]) -> None:
        self.names = set(labels)
        self._labelled: dict[str, dict[str, set[str]]] = defaultdict(lambda: defaultdict(set))
        for name, own in labels.items():
            for key, value in {**own, NAME_FIELD: name}.items():
                self._labelled[key][value].add(name)

    def matching(self, requirement: Mapping[str, Any]) -> set[str]:
        by_value, operator, values = self._labelled[requirement["key"]], requirement["operator"], requirement.get("values")
        if operator in ("Gt", "Lt"):
            sign, bound = (1 if operator == "Gt" else -1), requirement["values"][0]
            values = [value for value in by_value if value.isdigit() and bound.isdigit() and sign * (int(value) - int(bound)) > 0]
        found = {name for value in (by_value if values is None else values) for name in by_value.get(value, ())}
        return self.names - found if operator in ("NotIn", "DoesNotExist") else found


def _by_affinity(spec: Mapping[str, Any], nodes: NodeIndex) -> Iterator[str]:
    for term in spec.get("nodeAffinity", {}).get("required", {}).get("nodeSelectorTerms", []):
        requirements = [*term.get("matchExpressions", []), *term.get("matchFields", [])]
        names_node = any(NODE_KEY.search(one["key"]) or not nodes.names.isdisjoint(one.get("values", [])) for one in requirements)
        if requirements and ("local" in spec or "hostPath" in spec or ("csi" in spec and names_node)):
            yield from set.intersection(*map(nodes.matching, requirements))


def _mounting_nodes(kubectl: Kubectl, namespace: str) -> dict[str, set[str]]:
    """The nodes whose pods use each claim of a namespace."""
    found = defaultdict(set)
    for pod in kubectl.pages(f"/api/v1/namespaces/{namespace}/pods"):
        for volume in pod["spec"].get("volumes", []):
            if "persistentVolumeClaim" in volume and pod["spec"].get("nodeName"):
                found[volume["persistentVolumeClaim"]["claimName"]].add(pod["spec"]["nodeName"])
    return found


def _is_ephemeral(claim: KubernetesObject) -> bool:
    return any(owner["kind"] == "Pod" and owner.get("controller") for owner in claim["metadata"].get("ownerReferences", []))


def read_local_volumes(kubectl: Kubectl, nodes: Sequence[Node]) -> list[LocalVolume]:
    """Leaves out volumes that were never claimed, that are being reclaimed, or that end with their pod."""
    index, found = NodeIndex({node["name"]: node["labels"] for node in nodes}), []
    mounted: dict[str, dict[str, set[str]]] = {}
    for volume in kubectl.pages("/api/v1/persistentvolumes"):
        spec, released = volume["spec"], volume.get("status", {}).get("phase") in ("Released", "Failed")
        if "claimRef" not in spec or (released and spec["persistentVolumeReclaimPolicy"] != "Retain"):
            continue
        namespace, claim = spec["claimRef"].get("namespace", ""), spec["claimRef"].get("name", "")
        places = [sorted(set(_by_affinity(spec, index)))]
        if "hostPath" in spec and len(places[0]) != 1 and namespace:
            # Each node on which a pod uses it has data of its own.
            if namespace not in mounted:
                mounted[namespace] = _mounting_nodes(kubectl, namespace)
            places = [[node] for node in sorted(mounted[namespace].get(claim, ()))] or places
        name, path = volume["metadata"]["name"], (spec.get("local") or spec.get("hostPath") or {}).get("path", "")
        found += [LocalVolume(name=name, claim=f"{namespace}/{claim}", released=released, path=path, nodes=place) for place in places if place]
    ephemeral = {one["spec"].get("volumeName") for one in kubectl.pages("/api/v1/persistentvolumeclaims") if _is_ephemeral(one)} if found else set()
    return [one for one in found if one["name"] not in ephemeral]
