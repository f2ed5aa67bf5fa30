# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests by which a pod leaves its node and is replaced, and what the new pod needs."""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import KUBELET, Api, Request, controller_user, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import controller, eviction, identity
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

# The kinds that make pods from spec.template, with the names of their controllers.
CONTROLLERS = {
    ("apps/v1", "ReplicaSet"): "replicaset",
    ("apps/v1", "StatefulSet"): "statefulset",
    ("apps/v1", "DaemonSet"): "daemon-set",
    ("batch/v1", "Job"): "job",
    ("v1", "ReplicationController"): "replication",
}
# Controllers give each pod its own value of these.
_OWN_LABELS = ("statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "batch.kubernetes.io/job-completion-index")
# Set during or after admission.
_LATER = ("nodeName", "priority", "preemptionPolicy", "overhead", "ephemeralContainers")


def likeness(pod: KubernetesObject) -> Hashable:
    """Return what is equal for pods of which one can stand for all: their controller, and the labels by which budgets and webhooks select."""
    labels = {name: value for name, value in pod["metadata"].get("labels", {}).items() if name not in _OWN_LABELS}
    return (controller(pod) or pod["metadata"])["uid"], frozenset(labels.items())


def workload_name(pod: KubernetesObject) -> str:
    """Return the name by which its owner knows a pod's workload."""
    metadata = pod["metadata"]
    owner, revision = controller(pod) or {"kind": "Pod", "name": metadata["name"]}, metadata.get("labels", {}).get("pod-template-hash")
    if owner["kind"] == "ReplicaSet" and owner["name"].endswith(f"-{revision}"):
        return f"Deployment {metadata['namespace']}/{owner['name'].rpartition('-')[0]}"
    return f"{owner['kind']} {metadata['namespace']}/{owner['name']}"


def deletion(pod: KubernetesObject) -> Request:
    """The kubelet deletes a pod whose containers have stopped. If it may not, the pod stays Terminating."""
    return Request("DELETE", "v1", "pods", pod, KUBELET + pod["spec"]["nodeName"])


def leaving(pod: KubernetesObject) -> list[Request]:
    """Return the requests that take a pod off its node."""
    return [Request("CREATE", "v1", "pods/eviction", pod, body=eviction(identity(pod))), deletion(pod)]


def binding(pod: KubernetesObject) -> Request:
    """The scheduler assigns a pod to a node."""
    body = {"metadata": {"name": pod["metadata"]["name"]}, "target": {"kind": "Node", "name": pod["spec"]["nodeName"]}}
    return Request("CREATE", "v1", "pods/binding", pod, "system:kube-scheduler", body)


def _only(fields: Mapping[str, Any], *names: str) -> dict[str, Any]:
    return {name: fields[name] for name in names if name in fields}


def as_new(found: KubernetesObject) -> KubernetesObject:
    """Return an object without what the API server has added to it."""
    return {
        **{name: value for name, value in found.items() if name != "status"},
        "metadata": _only(found["metadata"], "name", "namespace", "labels", "annotations", "ownerReferences"),
    }


def _from_template(pod: KubernetesObject, owner: KubernetesObject) -> KubernetesObject:
    """Not from the pod, which has passed the mutating webhooks already."""
    template, named = owner["spec"]["template"], owner["kind"] == "StatefulSet"
    metadata = {**template.get("metadata", {}), **_only(pod["metadata"], "namespace", "ownerReferences")}
    metadata.update({"name": pod["metadata"]["name"]} if named else {"name": "", "generateName": f"{owner['metadata']['name']}-"})
    metadata["labels"] = {**metadata.get("labels", {}), **_only(pod["metadata"].get("labels", {}), *_OWN_LABELS, "controller-revision-hash")}
    claimed = {claim["metadata"]["name"] for claim in owner["spec"].get("volumeClaimTemplates", [])}
    volumes = [one for one in pod["spec"].get("volumes", []) if one["name"] in claimed]
    volumes += [one for one in template["spec"].get("volumes", []) if one["name"] not in claimed]
    return {"metadata": metadata, "spec": {**template["spec"], **_only(pod["spec"], "hostname", "subdomain"), "volumes": volumes}}


def replacement(api: Api, pod: KubernetesObject) -> Request | None:
    """Return the request that will create a pod in place of this one; None if nothing will."""
    reference = controller(pod)
    if reference is None:
        return None
    copy = {**as_new(pod), "spec": {name: value for name, value in pod["spec"].items() if name not in _LATER}}
    name = CONTROLLERS.get((reference["apiVersion"], reference["kind"]))
    if name is None:
        # Neither an operator's template nor its user is known.
        return Request("CREATE", "v1", "pods", copy, replaces=True)
    owner = api.get(path_of(reference["apiVersion"], f"{reference['kind'].lower()}s", pod["metadata"]["namespace"], reference["name"]))
    if owner is None or owner["metadata"].get("deletionTimestamp"):
        return None
    # Below its partition, a StatefulSet keeps to the earlier template.
    partition = owner["spec"].get("updateStrategy", {}).get("rollingUpdate", {}).get("partition", 0)
    is_kept = int(pod["metadata"].get("labels", {}).get("apps.kubernetes.io/pod-index", 0)) < partition
    return Request("CREATE", "v1", "pods", copy if is_kept else _from_template(pod, owner), controller_user(name), replaces=True)


def required_objects(pod: KubernetesObject) -> Iterator[tuple[str, str]]:
    """Yield kind and name of the ConfigMaps and Secrets without which the kubelet does not start a pod."""
    spec = pod["spec"]
    containers = [*spec.get("initContainers", []), *spec["containers"]]
    mounted = {mount["name"] for container in containers for mount in container.get("volumeMounts", [])}
    sources = [source for one in spec.get("volumes", []) if one["name"] in mounted for source in one.get("projected", {}).get("sources") or [one]]
    for container in containers:
        sources += [*container.get("envFrom", []), *(one.get("valueFrom", {}) for one in container.get("env", []))]
    for source in sources:
        for field, reference in source.items():
            if field.startswith(("configMap", "secret")) and not reference.get("optional"):
                yield "Secret" if field.startswith("secret") else "ConfigMap", reference.get("secretName") or reference["name"]


def claims(pod: KubernetesObject) -> list[str]:
    """Return the names of a pod's PersistentVolumeClaims."""
    return [volume["persistentVolumeClaim"]["claimName"] for volume in pod["spec"].get("volumes", []) if "persistentVolumeClaim" in volume]
