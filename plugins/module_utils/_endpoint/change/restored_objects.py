# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point the objects of a restored cluster at its endpoint, if the snapshot is from the time of another one."""

from __future__ import annotations

import json
from typing import Any, Collection, Iterator, Mapping
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import CALICO, HOST, KUBECONFIG_MAPS, PORT, config_map, with_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import kubeconfig_server

FIELD, DOCUMENT = "controlPlaneEndpoint", "ClusterConfiguration"
# Seconds for a change of the owner's workload, which a webhook that is still down may refuse.
PATIENCE = 20


def _place(server: str) -> dict[str, str]:
    """A URL or a controlPlaneEndpoint, as the variables of a pod."""
    parts = urlsplit(server if "://" in server else f"//{server}")
    return {HOST: parts.hostname or "", PORT: str(parts.port or API_SERVER)}


def _patch(kubectl: Kubectl, found: KubernetesObject, patch: Mapping[str, Any], *options: str) -> None:
    where = ("--namespace", found["metadata"]["namespace"], "patch", found["kind"].lower(), found["metadata"]["name"])
    kubectl(*where, "--type=strategic", *options, "--patch-file=/dev/stdin", stdin=json.dumps(patch))


def _write(kubectl: Kubectl, found: KubernetesObject, key: str, text: str) -> None:
    # Under kubectl's own name, the field would count as the owner's edit.
    _patch(kubectl, found, {"data": {key: text}}, "--field-manager=kubeadm")


def _point_kubeconfig(kubectl: Kubectl, name: str, server: str) -> None:
    namespace, key = KUBECONFIG_MAPS[name]
    found = config_map(kubectl, namespace, name)
    if found and key in found.get("data", {}):
        _write(kubectl, found, key, with_server(found["data"][key], server))


def _is_at(variables: Mapping[str, Any], places: Collection[Mapping[str, str]]) -> bool:
    return {HOST: str(variables.get(HOST)).lower(), PORT: variables.get(PORT) or "443"} in places


def _changes(kubectl: Kubectl, old: Collection[Mapping[str, str]], new: Mapping[str, str]) -> Iterator[tuple[KubernetesObject, dict[str, Any]]]:
    """Yield each object that tells pods of the old endpoint, as Cilium's and Calico's do, with its patch."""
    for found in kubectl.pages("/api/v1/configmaps", f"metadata.name={CALICO}"):
        if _is_at(found.get("data", {}), old):
            yield found, {"data": dict(new)}
    variables = [{"name": name, "value": value} for name, value in new.items()]
    for resource in ("daemonsets", "deployments", "statefulsets"):
        for found in kubectl.pages(f"/apis/apps/v1/{resource}"):
            spec: dict[str, list[Any]] = {}
            for kind in ("initContainers", "containers"):
                for container in found["spec"]["template"]["spec"].get(kind, []):
                    if _is_at({one["name"]: one.get("value") for one in container.get("env", [])}, old):
                        spec.setdefault(kind, []).append({"name": container["name"], "env": variables})
            if spec:
                yield found, {"spec": {"template": {"spec": spec}}}


def _is_told(pod: KubernetesObject, old: Collection[Mapping[str, str]]) -> bool:
    """Whether a DaemonSet's pod may have read the old endpoint."""
    containers = [*pod["spec"].get("initContainers", []), *pod["spec"]["containers"]]
    mounted = [volume.get("configMap", {}).get("name") for volume in pod["spec"].get("volumes", []) if pod["metadata"]["namespace"] == "kube-system"]
    return any(owner["kind"] == "DaemonSet" for owner in pod["metadata"].get("ownerReferences", [])) and (
        "kube-proxy" in mounted
        or any(_is_at({one["name"]: one.get("value") for one in container.get("env", [])}, old) for container in containers)
        or any(source.get("configMapRef", {}).get("name") == CALICO for container in containers for source in container.get("envFrom", []))
    )


def _with_endpoint(document: str, endpoint: str) -> str:
    nodes = [entry.node for entry in yaml_reader.scalars(document) if entry.path == (FIELD,)]
    value = json.dumps(endpoint)
    return yaml_reader.replace(document, [(node.start, node.end, value) for node in nodes]) if nodes else f"{document.rstrip()}\n{FIELD}: {value}\n"


def follow(kubectl: Kubectl, server: str, own: str) -> list[str]:
    """Return warnings. server: the URL of the endpoint, or without one `own`, that of this API server."""
    configuration, info = config_map(kubectl, "kube-system", "kubeadm-config"), config_map(kubectl, "kube-public", "cluster-info")
    document = (configuration or {}).get("data", {}).get(DOCUMENT, "")
    stored, published = yaml_reader.first(document, FIELD), kubeconfig_server((info or {}).get("data", {}).get("kubeconfig", ""))
    new, was = _place(server), stored or published
    if not was or _place(was) == new:
        return []
    # Without an endpoint, pods were told of the one API server, which still serves unless it has moved.
    old = [_place(was)] if _place(was) != _place(own) else []
    _point_kubeconfig(kubectl, "kube-proxy", server)
    warnings = []
    for found, patch in _changes(kubectl, old, new):
        try:
            _patch(kubectl.within(PATIENCE), found, patch)
        except KubectlError as error:
            name = f"{found['kind']} {found['metadata']['namespace']}/{found['metadata']['name']}"
            warnings.append(f"{name} still has the old endpoint in {HOST} and {PORT}; write {new[HOST]} and {new[PORT]} there. {error}")
    # A rollout would take one node at a time, and stop at the first that is lost. None of these pods works meanwhile.
    for pod in [one for one in kubectl.pages("/api/v1/pods") if _is_told(one, old)]:
        namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
        try:
            kubectl.within(PATIENCE)("--namespace", namespace, "delete", "pod", name, "--wait=false", "--ignore-not-found")
        except KubectlError as error:
            warnings.append(f"The pod {namespace}/{name} may still use the old endpoint; delete it. {error}")
    # Last, since these tell the run after a killed one that there is work left.
    kubectl = kubectl.within()
    if configuration and (stored or new != _place(own)):
        _write(kubectl, configuration, DOCUMENT, _with_endpoint(document, urlsplit(server).netloc))
    _point_kubeconfig(kubectl, "cluster-info", server)
    return warnings
