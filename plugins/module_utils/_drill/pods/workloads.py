# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Deployments and Services by which a drill sees what applications see.

All run CoreDNS, whose image an offline cluster has too. It refuses every query, which is answer enough and needs no plugin.
"""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import DNS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import pod_troubles
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import stays_for
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.pod_probe import check_not_selected
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import OWNER, Place, create, request

NAME = "quorum-drill-pods"
PART, SERVICE = "quorum.kubeadm/part", "quorum.kubeadm/service"
KINDS = "deployments.apps,services,rolebindings.rbac.authorization.k8s.io,roles.rbac.authorization.k8s.io"
PORT = 1053
COREFILE = "quorum.kubeadm/corefile"
PAUSE = 1.0
DNS_STARTS = 60


class Part(NamedTuple):
    """A Deployment."""

    service: str
    nodes: Sequence[str]
    """It starts on the first, and may be replaced on the others."""
    replicas: int = 1


def parts_of(observer: str, other: str, streams: Sequence[str]) -> dict[str, Part]:
    """The client, the two replicas of a Service, a single replica, and a Deployment that the client scales up."""
    return {
        "client": Part("", [observer]),
        "near": Part("service", [observer]),
        "far": Part("service", [other]),
        # On the observer the image is there, so that no download is measured.
        "single": Part("single", [other, observer], int("single" in streams)),
        "new": Part("deployment", [observer], 0),
    }


def _is_passing(taint: Mapping[str, str]) -> bool:
    return taint["key"].startswith("node.kubernetes.io/")


def _term(node: str) -> dict[str, Any]:
    return {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}


def deployment(place: Place, name: str, part: Part, image: str, taints: Sequence[Mapping[str, str]]) -> KubernetesObject:
    """Tolerates the owner's taints and not Kubernetes' own, so that it gets the cluster's default tolerations."""
    container = {
        "name": "server",
        "image": image,
        "imagePullPolicy": "IfNotPresent",
        "args": ["-conf=/etc/coredns/Corefile"],
        "volumeMounts": [{"name": "corefile", "mountPath": "/etc/coredns"}],
        "resources": {"requests": {"cpu": "50m", "memory": "32Mi"}},
        # The program has this file capability, and cannot be executed without it.
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"], "add": ["NET_BIND_SERVICE"]}},
    }
    # A pod that is bound to some nodes is not evicted early.
    preferred = [{"weight": 1 if at else 100, "preference": _term(node)} for at, node in enumerate(part.nodes)]
    required = {"nodeSelectorTerms": [_term(part.nodes[0])]}
    affinity = (
        {"preferredDuringSchedulingIgnoredDuringExecution": preferred} if part.nodes[1:] else {"requiredDuringSchedulingIgnoredDuringExecution": required}
    )
    pod = {
        "affinity": {"nodeAffinity": affinity},
        "tolerations": [{"key": key, "operator": "Exists"} for key in sorted({taint["key"] for taint in taints if not _is_passing(taint)})],
        "automountServiceAccountToken": False,
        "enableServiceLinks": False,
        "securityContext": {"runAsNonRoot": True, "runAsUser": 65534, "runAsGroup": 65534, "seccompProfile": {"type": "RuntimeDefault"}},
        "containers": [container],
        # Not a ConfigMap, which the probes' account could change.
        "volumes": [{"name": "corefile", "downwardAPI": {"items": [{"path": "Corefile", "fieldRef": {"fieldPath": f"metadata.annotations['{COREFILE}']"}}]}}],
    }
    metadata = place.metadata(f"{NAME}-{name}")
    template = {"metadata": {"labels": {**metadata["labels"], PART: name, SERVICE: part.service}, "annotations": {COREFILE: f"invalid:{PORT}"}}, "spec": pod}
    spec = {"replicas": part.replicas, "selector": {"matchLabels": {OWNER: NAME, PART: name}}, "template": template}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec}


def _service(place: Place, name: str) -> KubernetesObject:
    spec = {"selector": {OWNER: NAME, SERVICE: name}, "ports": [{"port": PORT}]}
    return {"apiVersion": "v1", "kind": "Service", "metadata": place.metadata(f"{NAME}-{name}"), "spec": spec}


def _permission(place: Place, account: str) -> list[KubernetesObject]:
    """Only to scale: whoever may create a Deployment can run anything."""
    group = "rbac.authorization.k8s.io"
    common = {"apiVersion": f"{group}/v1", "metadata": place.metadata(NAME)}
    rule = {"apiGroups": ["apps"], "resources": ["deployments/scale"], "resourceNames": [f"{NAME}-new"], "verbs": ["patch"]}
    subject = {"kind": "ServiceAccount", "name": account, "namespace": place.namespace}
    return [
        {**common, "kind": "Role", "rules": [rule]},
        {**common, "kind": "RoleBinding", "roleRef": {"apiGroup": group, "kind": "Role", "name": NAME}, "subjects": [subject]},
    ]


def _is_ready(document: KubernetesObject) -> bool:
    return condition(document, "Ready").get("status") == "True" and "deletionTimestamp" not in document["metadata"]


def _has_ended(pod: KubernetesObject) -> bool:
    return pod["status"].get("phase") in ("Succeeded", "Failed")


def pods_of(found: Sequence[KubernetesObject], part: str) -> list[KubernetesObject]:
    """Without those that a shutdown has ended."""
    return [one for one in found if one["kind"] == "Pod" and one["metadata"]["labels"].get(PART) == part and not _has_ended(one)]


def misplaced(found: Sequence[KubernetesObject], parts: Mapping[str, Part]) -> list[str]:
    """The replacements of the round before, which nothing else would move back."""
    return [one["metadata"]["name"] for one in pods_of(found, "single") if _is_ready(one) and one["spec"]["nodeName"] != parts["single"].nodes[0]]


def problems_of(found: Sequence[KubernetesObject], parts: Mapping[str, Part]) -> list[str]:
    """Why a round cannot begin yet."""
    problems = []
    for name, part in parts.items():
        pods = pods_of(found, name)
        if [(one["spec"].get("nodeName"), _is_ready(one)) for one in pods] != [(part.nodes[0], True)] * part.replicas:
            problems += pod_troubles(pods) or [f"{NAME}-{name} does not have exactly {part.replicas} ready pods on {part.nodes[0]}"]
    return problems


def _taints(kubectl: Kubectl, nodes: Sequence[str]) -> dict[str, list[dict[str, str]]]:
    """Once the nodes take pods: one that has just returned is Ready before its taints go."""
    for _attempt in attempts(kubectl.deadline, PAUSE):
        taints = {one["metadata"]["name"]: one["spec"].get("taints", []) for one in kubectl.at_least(10).objects("get", "nodes", *nodes)}
        passing = [f"{node} has the taint {taint['key']}" for node, own in taints.items() for taint in own if _is_passing(taint)]
        if not passing:
            return taints
    raise Refused(f"{'; '.join(passing)}. Resolve that, or choose other nodes with drill_worker and drill_probes")


def _started(kubectl: Kubectl, place: Place, parts: Mapping[str, Part]) -> list[KubernetesObject]:
    for _attempt in attempts(kubectl.deadline, PAUSE):
        found = kubectl.at_least(10).objects("get", "pods,services,deployments.apps", *place.selection)
        if not (problems := problems_of(found, parts)):
            return found
        if names := misplaced(found, parts):
            request(kubectl.at_least(10), "delete", "pods", *names, f"--namespace={place.namespace}", "--ignore-not-found", "--wait=false")
    rejected = [condition(one, "ReplicaFailure").get("message") for one in found]
    raise Refused(f"the drill's pods are not ready after {kubectl.deadline.seconds:g} s: {next(filter(None, rejected), '; '.join(problems))}")


def prepare(kubectl: Kubectl, place: Place, account: str, observer: str, other: str, streams: Sequence[str]) -> dict[str, Any]:
    """Put the pods in their places, and return what the client needs to know of them."""
    dns = kubectl.objects("get", "deployments.apps", "coredns", "--namespace=kube-system", "--ignore-not-found")
    if not dns:
        raise Refused("the drill's pods use the image of the Deployment kube-system/coredns, which this cluster does not have")
    image = dns[0]["spec"]["template"]["spec"]["containers"][0]["image"]
    parts, taints = parts_of(observer, other, streams), _taints(kubectl, sorted({observer, other}))
    check_not_selected(kubectl, place)
    services = sorted({part.service for part in parts.values()} - {""})
    deployments = [deployment(place, name, part, image, [taint for node in part.nodes for taint in taints[node]]) for name, part in parts.items()]
    create(kubectl.at_least(30), [*deployments, *(_service(place, name) for name in services), *_permission(place, account)])
    found = _started(kubectl, place, parts)
    found += kubectl.at_least(10).objects("get", "service", "kubernetes", "--namespace=default")
    addresses = {one["metadata"]["name"].removeprefix(f"{NAME}-"): one["spec"]["clusterIP"] for one in found if one["kind"] == "Service"}
    addresses["witness"] = pods_of(found, "far")[0]["status"]["podIP"]
    return {
        "uid": pods_of(found, "client")[0]["metadata"]["uid"],
        "api": addresses["kubernetes"],
        "servers": {name: [addresses[name], PORT] for name in streams},
        "scale": f"/apis/apps/v1/namespaces/{place.namespace}/deployments/{NAME}-new/scale",
        "toleration": max((stays_for(one) or 0 for one in pods_of(found, "single")), default=0),
    }


def remove(kubectl: Kubectl, place: Place) -> bool:
    """Return whether there was anything."""
    return NAME in request(kubectl, "delete", KINDS, *place.selection, "--wait=false", "--output=name")


def ready_since(kubectl: Kubectl) -> dict[str, str]:
    """Of the nodes that are Ready. Unlike a watch, this misses no change while the API is away."""
    return {one["metadata"]["name"]: condition(one, "Ready")["lastTransitionTime"] for one in kubectl.pages("/api/v1/nodes") if _is_ready(one)}


def _dns_pods(kubectl: Kubectl, nodes: Sequence[str]) -> list[KubernetesObject]:
    pods = [one for node in nodes for one in kubectl.pages("/api/v1/namespaces/kube-system/pods", f"spec.nodeName={node}")]
    return [one for one in pods if one["metadata"].get("labels", {}).get("k8s-app") == DNS and not _has_ended(one)]


def baseline(kubectl: Kubectl, lost: Sequence[str], impaired: Sequence[str]) -> dict[str, Any]:
    """The state before a fault. The kubelet of an impaired control plane has no API server to report to, which excuses it unless it takes applications."""
    # A node that has just returned is Ready before its CoreDNS is. A fault in between would cost no DNS server.
    wait_until(lambda: all(map(_is_ready, _dns_pods(kubectl, lost))), Deadline(DNS_STARTS), PAUSE)
    nodes = kubectl.within().objects("get", "nodes", *impaired) if impaired else []
    excused = [one["metadata"]["name"] for one in nodes if any(taint["effect"] != "PreferNoSchedule" for taint in one["spec"].get("taints", []))]
    unhealthy = [*lost, *excused]
    pods = [one for node in unhealthy for one in kubectl.pages("/api/v1/pods", f"spec.nodeName={node}")]
    return {
        "time": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()),
        "ready_since": {node: since for node, since in ready_since(kubectl).items() if node not in lost},
        "excused": excused,
        "lost_pods": [f"{one['metadata']['namespace']}/{one['metadata']['name']}" for one in pods],
        "lost_dns": any(map(_is_ready, _dns_pods(kubectl, lost))),
    }


def false_alarms(kubectl: Kubectl, before: Mapping[str, Any]) -> dict[str, list[str]]:
    """The healthy nodes that have been NotReady since the baseline, and the pods that were evicted for it."""
    now = ready_since(kubectl)
    changed = {node for node, since in before["ready_since"].items() if now.get(node) != since}
    nodes = sorted(changed - set(before["excused"]))
    evicted = {
        f"{one['involvedObject']['namespace']}/{one['involvedObject']['name']}"
        for one in (kubectl.pages("/api/v1/events", "reason=TaintManagerEviction") if nodes else ())
        if one["message"].startswith("Marking for deletion") and (one.get("lastTimestamp") or one["metadata"]["creationTimestamp"]) >= before["time"]
    }
    return {"not_ready": nodes, "evicted": sorted(evicted - set(before["lost_pods"])), "excused": sorted(changed - set(nodes))}
