# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The requests by which kubeadm and the collection write their own objects, by the names that procedures use for them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import KUBELET, Api, Request, controller_user, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import MIRROR
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, MAINTENANCE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens import SECRET_TYPE

SYSTEM, PUBLIC, RBAC = "kube-system", "kube-public", "rbac.authorization.k8s.io/v1"
Place = tuple[str, str, str, str]
"""API version, kind, namespace and name."""
Write = tuple[str, Request]
"""What a message calls the object, and the request."""


def _config_map(name: str, role: str, namespace: str = SYSTEM) -> list[Place]:
    return [("v1", "ConfigMap", namespace, name), (RBAC, "Role", namespace, role), (RBAC, "RoleBinding", namespace, role)]


# kubeadm tries to create each of these, and updates it if the answer is that it exists.
APPLIED: dict[str, list[Place]] = {
    "kubeadm-config": _config_map("kubeadm-config", "kubeadm:nodes-kubeadm-config"),
    "kubelet-config": _config_map("kubelet-config", "kubeadm:kubelet-config"),
    "bootstrap-token": [
        *_config_map("cluster-info", "kubeadm:bootstrap-signer-clusterinfo", PUBLIC)[1:],
        (RBAC, "ClusterRole", "", "kubeadm:get-nodes"),
        *(
            (RBAC, "ClusterRoleBinding", "", f"kubeadm:{name}")
            for name in ("get-nodes", "kubelet-bootstrap", "node-autoapprove-bootstrap", "node-autoapprove-certificate-rotation")
        ),
    ],
    "kube-proxy": [
        *_config_map("kube-proxy", "kube-proxy"),
        ("apps/v1", "DaemonSet", SYSTEM, "kube-proxy"),
        ("v1", "ServiceAccount", SYSTEM, "kube-proxy"),
        (RBAC, "ClusterRoleBinding", "", "kubeadm:node-proxier"),
    ],
    "coredns": [
        ("apps/v1", "Deployment", SYSTEM, "coredns"),
        ("v1", "ServiceAccount", SYSTEM, "coredns"),
        (RBAC, "ClusterRole", "", "system:coredns"),
        (RBAC, "ClusterRoleBinding", "", "system:coredns"),
    ],
}
UPDATED: dict[str, list[Place]] = {
    "coredns": [("v1", "ConfigMap", SYSTEM, "coredns"), ("v1", "Service", SYSTEM, "kube-dns")],
    "endpoint": [("v1", "ConfigMap", SYSTEM, "kubeadm-config"), ("v1", "ConfigMap", SYSTEM, "kube-proxy"), ("v1", "ConfigMap", PUBLIC, "cluster-info")],
}
# The pods that are replaced, by their label k8s-app.
ROLLED = {"kube-proxy": "kube-proxy", "endpoint": "kube-proxy", "coredns": "kube-dns"}
STATIC_PODS = "static-pods"
PARTS = sorted({*APPLIED, *UPDATED, STATIC_PODS})


def _existing(api: Api, places: Iterable[Place], operations: Iterable[str]) -> Iterator[Write]:
    for api_version, kind, namespace, name in places:
        resource = f"{kind.lower()}s"
        found = api.get(path_of(api_version, resource, namespace, name))
        for operation in operations if found else ():
            yield f"{kind} {namespace}{namespace and '/'}{name}", Request(operation, api_version, resource, pods.as_new(found or {}))


def of_part(api: Api, part: str) -> Iterator[Write]:
    """Yield the writes of one of PARTS, with the objects as they are now."""
    yield from _existing(api, APPLIED.get(part, []), ("CREATE", "UPDATE"))
    yield from _existing(api, UPDATED.get(part, []), ("UPDATE",))
    selected = f"{path_of('v1', 'pods', SYSTEM)}?fieldSelector=status.phase=Running&labelSelector="
    for pod in api.items(f"{selected}k8s-app={ROLLED[part]}&limit=1") if part in ROLLED else ():
        yield from ((f"the pods of {pods.workload_name(pod)}", one) for one in (pods.deletion(pod), pods.replacement(api, pod)) if one)
    # kubeadm learns from its mirror pod that a component has restarted.
    for pod in api.items(f"{selected}tier=control-plane") if part == STATIC_PODS else ():
        if MIRROR in pod["metadata"].get("annotations", {}):
            deleted = pods.deletion(pod)
            for one in (deleted, Request("CREATE", "v1", "pods", pods.as_new(pod), deleted.user, replaces=True)):
                yield "the mirror pods of the control plane", one


def health_check(image: str) -> list[Write]:
    """Return the Job by which `kubeadm upgrade apply` checks that pods can run, and its pod."""
    name = "upgrade-health-check"
    spec = {
        "restartPolicy": "Never",
        "securityContext": {"runAsUser": 999, "runAsGroup": 999, "runAsNonRoot": True},
        "tolerations": [{"key": CONTROL_PLANE_LABEL, "effect": "NoSchedule"}],
        "containers": [{"name": name, "image": image, "args": ["-v"]}],
    }
    metadata = {"name": f"{name}-0", "namespace": SYSTEM}
    job = {"metadata": metadata, "spec": {"backoffLimit": 0, "ttlSecondsAfterFinished": 65, "activeDeadlineSeconds": 65, "template": {"spec": spec}}}
    owner = {"apiVersion": "batch/v1", "kind": "Job", "name": metadata["name"], "uid": "0", "controller": True}
    labels = dict.fromkeys(("job-name", "batch.kubernetes.io/job-name"), metadata["name"])
    pod = {"metadata": {**metadata, "labels": labels, "ownerReferences": [owner]}, "spec": spec}
    subject = f"Job {SYSTEM}/{name} (kubeadm's preflight check CreateJob)"
    return [(subject, Request("CREATE", "batch/v1", "jobs", job)), (subject, Request("CREATE", "v1", "pods", pod, controller_user("job")))]


def maintenance(node: str, cordoned: bool) -> Write:
    """Return the change of a Node at the beginning of its visit."""
    patch = {"metadata": {"annotations": {MAINTENANCE: "dry run"}}, **({"spec": {"unschedulable": True}} if cordoned else {})}
    return f"Node {node}", Request("UPDATE", "v1", "nodes", {"metadata": {"name": node}}, body=patch)


def removal(node: str) -> Write:
    """Return the deletion of a Node, which comes after its machine was reset."""
    return f"the deletion of Node {node}", Request("DELETE", "v1", "nodes", {"metadata": {"name": node}})


def joins(nodes: Sequence[str]) -> Iterator[Write]:
    """Yield the bootstrap token and the Nodes of hosts that join."""
    if nodes:
        token = {"metadata": {"name": "bootstrap-token-000000", "namespace": SYSTEM}, "type": SECRET_TYPE}
        yield "the bootstrap token", Request("CREATE", "v1", "secrets", token)
    for node in nodes:
        registered = {"metadata": {"name": node, "labels": {"kubernetes.io/hostname": node, "kubernetes.io/os": "linux"}}}
        yield f"Node {node}", Request("CREATE", "v1", "nodes", registered, KUBELET + node)
