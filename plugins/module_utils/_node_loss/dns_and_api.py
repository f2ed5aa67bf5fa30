# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The objects of DNS on every node and of a Service `kubernetes` that points at the endpoint, and what a cluster has of them."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.addons import API_SLICE, DNS, FORMER_DISTRIBUTION, NODE_DNS, NODE_DNS_LABEL
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, Reference, as_list
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import pings

DEPLOYMENT, DAEMON_SET = Reference("Deployment", "kube-system", "coredns"), Reference("DaemonSet", "kube-system", NODE_DNS)
SERVICE = Reference("Service", "kube-system", DNS)
ENDPOINTS, SLICE = Reference("Endpoints", "default", "kubernetes"), Reference("EndpointSlice", "default", "kubernetes")
# The last API server with an endpoint reconciler empties the other two when it stops. None touches this one.
OWN_SLICE = Reference("EndpointSlice", "default", API_SLICE)
OF_API = (OWN_SLICE, ENDPOINTS, SLICE)
KUBE_PROXY, CALICO_NODE = Reference("DaemonSet", "kube-system", "kube-proxy"), Reference("DaemonSet", "kube-system", "calico-node")
AGENTS = (KUBE_PROXY, CALICO_NODE)
CILIUM = Reference("ConfigMap", "kube-system", "cilium-config")
API_VERSIONS = {"Deployment": "apps/v1", "DaemonSet": "apps/v1", "EndpointSlice": "discovery.k8s.io/v1"}
MANAGER, TEMPLATE_HASH, SAME_NODE = "quorum.kubeadm", "quorum.kubeadm/template-hash", "PreferSameNode"
POD_LABELS = {"k8s-app": DNS, NODE_DNS_LABEL: "node"}
CURRENT, OUTDATED, INCOMPLETE = "current", "outdated", "incomplete"

Objects = Mapping[Reference, KubernetesObject]


def _object(which: Reference, **metadata: Any) -> KubernetesObject:
    return {"apiVersion": API_VERSIONS.get(which.kind, "v1"), "kind": which.kind, "metadata": {"name": which.name, "namespace": which.namespace, **metadata}}


def read(kubectl: Kubectl) -> Objects:
    asked = as_list([_object(which) for which in (DEPLOYMENT, DAEMON_SET, SERVICE, *OF_API, *AGENTS, CILIUM)])
    found = kubectl.within().objects("get", "--ignore-not-found", "-f", "-", stdin=asked)
    return {Reference(one["kind"], one["metadata"]["namespace"], one["metadata"]["name"]): one for one in found}


def annotation(document: Mapping[str, Any], name: str) -> str | None:
    value: str | None = document.get("metadata", {}).get("annotations", {}).get(name)
    return value


def daemon_set(deployment: KubernetesObject) -> KubernetesObject:
    """The Deployment's pod on every Linux node."""
    metadata, spec = (deployment["spec"]["template"][part] for part in ("metadata", "spec"))
    template = {
        "metadata": {
            "labels": {**metadata["labels"], **POD_LABELS},
            "annotations": {name: value for name, value in metadata.get("annotations", {}).items() if name != "kubectl.kubernetes.io/restartedAt"},
        },
        "spec": {
            **{name: value for name, value in spec.items() if name not in ("affinity", "topologySpreadConstraints", "nodeName")},
            "nodeSelector": {"kubernetes.io/os": "linux"},
            "tolerations": [{"operator": "Exists"}],
        },
    }
    digest = hashlib.sha256(json.dumps(template, sort_keys=True).encode()).hexdigest()[:16]
    return {
        **_object(DAEMON_SET, labels=POD_LABELS, annotations={TEMPLATE_HASH: digest}),
        "spec": {"selector": {"matchLabels": POD_LABELS}, "updateStrategy": {"rollingUpdate": {"maxUnavailable": "25%"}}, "template": template},
    }


def api_objects(addresses: Sequence[str], port: int) -> Objects:
    ports, service = [{"name": "https", "port": port, "protocol": "TCP"}], {"kubernetes.io/service-name": "kubernetes"}
    endpoints = [{"addresses": [address], "conditions": {"ready": True}} for address in addresses]
    listed = {"addressType": "IPv6" if ":" in addresses[0] else "IPv4", "endpoints": endpoints, "ports": ports}
    # Twice: a reconciler that finds exactly one subset keeps its port, and would list the API servers with the endpoint's. Any other number makes it start
    # afresh (checkEndpointSubsetFormatWithLease in pkg/controlplane/reconcilers/lease.go).
    subsets = [{"addresses": [{"ip": address} for address in addresses], "ports": ports}] * 2
    return {
        OWN_SLICE: {**_object(OWN_SLICE, labels={**service, "endpointslice.kubernetes.io/managed-by": MANAGER}), **listed},
        ENDPOINTS: {**_object(ENDPOINTS, labels={"endpointslice.kubernetes.io/skip-mirror": "true"}), "subsets": subsets},
        SLICE: {**_object(SLICE, labels=service), **listed},
    }


def targets(document: Mapping[str, Any]) -> list[tuple[str, int]]:
    """The ready addresses of an Endpoints or an EndpointSlice, with their ports."""
    ready = [{"ip": one["addresses"][0]} for one in document.get("endpoints") or [] if one.get("conditions", {}).get("ready") is not False]
    subsets = document.get("subsets") or [{"addresses": ready, "ports": document.get("ports")}]
    return [(one["ip"], port.get("port", 0)) for subset in subsets for one in subset.get("addresses", []) for port in subset.get("ports") or []]


def host_port(address: str, port: int) -> str:
    return f"{url_host(address)}:{port}"


def dns_state(live: Objects) -> str:
    """Empty if the cluster has nothing of DNS on every node."""
    service, own = live.get(SERVICE, {}), annotation(live.get(DAEMON_SET, {}), TEMPLATE_HASH)
    is_recorded = annotation(service, FORMER_DISTRIBUTION) is not None
    if not (own and is_recorded and service["spec"].get("trafficDistribution") == SAME_NODE):
        return INCOMPLETE if own or is_recorded else ""
    return OUTDATED if DEPLOYMENT in live and own != annotation(daemon_set(live[DEPLOYMENT]), TEMPLATE_HASH) else CURRENT


def agents(live: Objects) -> list[Reference]:
    return [which for which in AGENTS if which in live and pings.has_agent(live[which])]


def state(live: Objects) -> dict[str, Any]:
    """`dns_and_api` of the module cluster_info."""
    listed = {str(which): ", ".join(dict.fromkeys(host_port(*one) for one in targets(live.get(which, {})))) for which in OF_API}
    ignored = {"dns_is_ignored": True} if CILIUM in live and live[CILIUM].get("data", {}).get("enable-service-topology") != "true" else {}
    return {"dns": dns_state(live), "api": listed, "pings": {which.name: pings.read(live[which]) for which in agents(live)}, **ignored}
