# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of a cluster that name its endpoint: two kubeconfigs in ConfigMaps, and pods that bypass the Service `kubernetes`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Callable, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import kubeconfig_server

# Namespace and key of the kubeconfig, by the name of the ConfigMap.
KUBECONFIG_MAPS = {"kube-proxy": ("kube-system", "kubeconfig.conf"), "cluster-info": ("kube-public", "kubeconfig")}
HOST, PORT = "KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT"
# Calico's pods take both variables from this ConfigMap, if it exists.
CALICO = "kubernetes-services-endpoint"

ReadData = Callable[[str, str], Mapping[str, str]]


class References(TypedDict):
    """What the cluster's objects name."""

    config_maps: dict[str, str]
    """The server's URL, by the name of each ConfigMap that exists."""
    pods: dict[str, list[str]]
    """The pods that are told where the API server is, by `host:port`."""
    daemon_sets: list[str]
    """The other DaemonSets that mount kube-proxy's ConfigMap, as some pod networks do for its kubeconfig."""


def with_server(kubeconfig: str, url: str) -> str:
    """Return a kubeconfig with another server; everything else stays as it is written."""
    servers = [entry.node for entry in yaml_reader.scalars(kubeconfig) if entry.path[-2:] == ("cluster", "server")]
    return yaml_reader.replace(kubeconfig, [(node.start, node.end, url) for node in servers])


def config_map(kubectl: Kubectl, namespace: str, name: str) -> KubernetesObject | None:
    """Return a ConfigMap, or None if it does not exist."""
    return next(iter(kubectl.objects("--namespace", namespace, "get", "configmap", name, "--ignore-not-found")), None)


def _variables(container: Mapping[str, Any], namespace: str, data: ReadData) -> dict[str, str]:
    found: dict[str, str] = {}
    if any(source.get("configMapRef", {}).get("name") == CALICO for source in container.get("envFrom", [])):
        found.update(data(namespace, CALICO))
    for variable in (one for one in container.get("env", []) if one["name"] in (HOST, PORT)):
        source = variable.get("valueFrom", {}).get("configMapKeyRef")
        found[variable["name"]] = data(namespace, source["name"]).get(source["key"], "") if source else variable.get("value", "")
    return found


def direct_clients(pods: Iterable[KubernetesObject], data: ReadData) -> Iterator[tuple[str, str]]:
    """Yield `host:port` and the pod's name for each container that is told where the API server is."""
    for pod in pods:
        namespace = pod["metadata"]["namespace"]
        for container in (*pod["spec"].get("initContainers", []), *pod["spec"]["containers"]):
            variables = _variables(container, namespace, data)
            if variables.get(HOST):
                yield f"{variables[HOST]}:{variables.get(PORT) or 443}", f"{namespace}/{pod['metadata']['name']}"


def sharing_daemon_set(pod: KubernetesObject) -> str | None:
    """Return the DaemonSet of a pod that mounts kube-proxy's ConfigMap, unless it is kube-proxy."""
    volumes = pod["spec"].get("volumes", []) if pod["metadata"]["namespace"] == "kube-system" else []
    owners = [one["name"] for one in pod["metadata"].get("ownerReferences", []) if one["kind"] == "DaemonSet" and one["name"] != "kube-proxy"]
    return owners[0] if owners and any(volume.get("configMap", {}).get("name") == "kube-proxy" for volume in volumes) else None


def read_references(kubectl: Kubectl) -> References:
    """Read the cluster."""
    known: dict[tuple[str, str], Mapping[str, str]] = {}

    def data(namespace: str, name: str) -> Mapping[str, str]:
        if (namespace, name) not in known:
            known[namespace, name] = (config_map(kubectl, namespace, name) or {}).get("data", {})
        return known[namespace, name]

    servers = {name: kubeconfig_server(data(namespace, name).get(key, "")) for name, (namespace, key) in KUBECONFIG_MAPS.items()}
    pods: dict[str, list[str]] = {}
    sharing = set()
    for pod in kubectl.pages("/api/v1/pods", "status.phase!=Succeeded,status.phase!=Failed"):
        sharing.add(sharing_daemon_set(pod))
        for server, name in dict.fromkeys(direct_clients([pod], data)):
            pods.setdefault(server, []).append(name)
    return References(config_maps={name: server for name, server in servers.items() if server}, pods=pods, daemon_sets=sorted(filter(None, sharing)))
