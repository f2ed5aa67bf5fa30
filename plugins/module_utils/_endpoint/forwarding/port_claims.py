# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pods and Services that get the connections to a port by NAT, so that no listening socket shows them."""

from __future__ import annotations

from typing import Iterable, Iterator, Literal, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import host_ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject


class Claim(TypedDict):
    """A TCP port of a pod or Service. An empty `node` or `address` stands for all."""

    kind: Literal["hostPort", "nodePort", "external"]
    name: str
    port: int
    node: str
    address: str


def _name(one: KubernetesObject) -> str:
    return f"{one['metadata']['namespace']}/{one['metadata']['name']}"


def _of_pod(pod: KubernetesObject) -> Iterator[Claim]:
    """A pod in the host's network has a socket, which says more than its manifest."""
    for protocol, port, address in () if pod["spec"].get("hostNetwork") else host_ports(pod["spec"]):
        if protocol == "TCP":
            yield Claim(kind="hostPort", name=_name(pod), port=port, node=pod["spec"]["nodeName"], address="" if address in ("0.0.0.0", "::") else address)


def _of_service(service: KubernetesObject) -> Iterator[Claim]:
    balancers = service.get("status", {}).get("loadBalancer", {}).get("ingress", [])
    addresses = [*service["spec"].get("externalIPs", []), *(one["ip"] for one in balancers if "ip" in one and one.get("ipMode") != "Proxy")]
    for port in (one for one in service["spec"].get("ports", []) if one.get("protocol", "TCP") == "TCP"):
        if "nodePort" in port:
            yield Claim(kind="nodePort", name=_name(service), port=port["nodePort"], node="", address="")
        yield from (Claim(kind="external", name=_name(service), port=port["port"], node="", address=address) for address in addresses)


def claims(ports: Sequence[int], pods: Iterable[KubernetesObject], services: Iterable[KubernetesObject]) -> list[Claim]:
    """Return the claims to some ports."""
    every = [*(claim for pod in pods for claim in _of_pod(pod)), *(claim for service in services for claim in _of_service(service))]
    return [claim for claim in every if claim["port"] in ports]


def read(kubectl: Kubectl, ports: Sequence[int], nodes: Sequence[str]) -> list[Claim]:
    """Return the claims to some ports on some nodes."""
    pods = (pod for node in nodes for pod in kubectl.pages("/api/v1/pods", f"spec.nodeName={node},{ACTIVE}"))
    return claims(ports, pods, kubectl.pages("/api/v1/services")) if nodes else []
