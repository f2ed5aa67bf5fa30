# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the pods and objects of a cluster that depend on old authorities."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from datetime import datetime, timezone
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.dependents.credentials import Rotation
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.pods import workload_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import MIRROR, identity
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.object_rewrite import PAGE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, epoch_seconds
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import OWNER

ROOT_CA = "kube-root-ca.crt"
TOKEN_TYPE = "kubernetes.io/service-account-token"
# API version and field selector by kind. Helm's records are large and compressed.
_SEARCHED = {
    "Secret": ("v1", "type!=helm.sh/release.v1"),
    "ConfigMap": ("v1", f"metadata.name!={ROOT_CA}"),
    "MutatingWebhookConfiguration": ("admissionregistration.k8s.io/v1", ""),
    "ValidatingWebhookConfiguration": ("admissionregistration.k8s.io/v1", ""),
    "APIService": ("apiregistration.k8s.io/v1", ""),
    "CustomResourceDefinition": ("apiextensions.k8s.io/v1", ""),
}
# As kube-vip and cloud controllers mount them.
_OF_NODE = re.compile(r"^/etc/kubernetes(/?|/pki(/.*)?|/[^/]+\.conf)$|kubeconfig")
# Kubernetes, the rotation or `monitoring` updates these.
_MAINTAINED = {
    ("ConfigMap", "kube-public", "cluster-info"),
    ("ConfigMap", "kube-system", "extension-apiserver-authentication"),
    ("Secret", "kube-system", "kubeadm-certs"),
    ("Secret", "kube-system", "quorum-metrics"),
}


class DependentPod(TypedDict):
    """A pod that may have read its CA or token only before the rotation."""

    namespace: str
    name: str
    uid: str
    node: str
    workload: str


class DependentObject(TypedDict):
    """One value of an object. The module authority_dependents describes the keys."""

    kind: str
    namespace: str
    name: str
    key: str
    use: str
    authority: str


def parse_since(text: str) -> float:
    """Return an ISO time in seconds since the epoch; it is in UTC unless it says otherwise."""
    try:
        found = datetime.fromisoformat(text.replace("Z", "+00:00"))
    except ValueError:
        raise Refused(f"since is not a time: {text}. Write it as 2026-01-31T12:00:00Z") from None
    return found.replace(tzinfo=found.tzinfo or timezone.utc).timestamp()


def _texts(kind: str, found: KubernetesObject) -> dict[str, str]:
    data, spec = found.get("data") or {}, found.get("spec", {})
    if kind == "Secret":
        # The controller manager updates that ca.crt.
        return {key: decoded(value or "") for key, value in data.items() if (found.get("type"), key) != (TOKEN_TYPE, "ca.crt")}
    if kind == "ConfigMap":
        return {**data, **{key: decoded(value or "") for key, value in found.get("binaryData", {}).items()}}
    clients = {one["name"]: one["clientConfig"] for one in found.get("webhooks", [])}
    clients.update(caBundle=spec, conversion=spec.get("conversion", {}).get("webhook", {}).get("clientConfig", {}))
    return {key: decoded(client["caBundle"]) for key, client in clients.items() if client.get("caBundle")}


def _mounts_credentials(pod: KubernetesObject, tokens: Collection[tuple[str, str]]) -> bool:
    for volume in pod["spec"].get("volumes", []):
        if _OF_NODE.search(volume.get("hostPath", {}).get("path", "")):
            return True
        for source in volume.get("projected", {}).get("sources") or [volume]:
            secret = source.get("secret", {})
            is_token = "serviceAccountToken" in source or (pod["metadata"]["namespace"], secret.get("secretName") or secret.get("name")) in tokens
            if is_token or source.get("configMap", {}).get("name") == ROOT_CA:
                return True
    return False


def _started_before(pod: KubernetesObject, since: float) -> bool:
    """An init container that has ended counts too: those of pod networks copy the credentials to the node."""
    containers = [one for kind in ("initContainerStatuses", "containerStatuses") for one in pod.get("status", {}).get(kind, [])]
    # One that has crashed would otherwise wait out its back-off.
    states = [state for one in containers for state in one.get("lastState" if "waiting" in one.get("state", {}) else "state", {}).values()]
    return any(epoch_seconds(state["startedAt"]) < since for state in states if state.get("startedAt"))


def _is_exempt(pod: KubernetesObject) -> bool:
    metadata = pod["metadata"]
    is_kubeadms = MIRROR in metadata.get("annotations", {}) and metadata["name"].removesuffix(f"-{pod['spec'].get('nodeName')}") in STATIC_PODS
    return is_kubeadms or OWNER in metadata.get("labels", {}) or "deletionTimestamp" in metadata


def find_dependents(
    api: Api, rotation: Rotation, since: float | None, absent_nodes: Collection[str], later: Mapping[str, float] | None = None
) -> tuple[list[DependentPod], list[DependentObject]]:
    """Read the cluster a page at a time, and keep only names."""
    pods, objects, tokens = [], [], set()
    for kind, (api_version, selector) in _SEARCHED.items():
        # These objects may have a megabyte each, which is too much for pages of the usual size.
        for found in api.pages(path_of(api_version, f"{kind.lower()}s"), selector, size=PAGE):
            namespace, name = found["metadata"].get("namespace", ""), found["metadata"]["name"]
            if found.get("type") == TOKEN_TYPE:
                tokens.add((namespace, name))
            for key, text in () if (kind, namespace, name) in _MAINTAINED else _texts(kind, found).items():
                objects += [DependentObject(kind=kind, namespace=namespace, name=name, key=key, use=use, authority=old) for use, old in rotation.uses(text)]
    if since is not None and rotation.affects_pods:
        for pod in api.pages(path_of("v1", "pods"), ACTIVE):
            node = pod["spec"].get("nodeName", "")
            own = max(since, (later or {}).get(node, since))
            if node not in absent_nodes and not _is_exempt(pod) and _mounts_credentials(pod, tokens) and _started_before(pod, own):
                namespace, name, uid = identity(pod)
                pods.append(DependentPod(namespace=namespace, name=name, uid=uid, node=node, workload=workload_name(pod)))
    return pods, objects
