# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The admission webhooks of a cluster, with the pods that serve them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import OURS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject

CONFIGURATIONS = "mutatingwebhookconfigurations,validatingwebhookconfigurations"
SERVICE_NAME = "kubernetes.io/service-name"


class Endpoint(TypedDict):
    """A ready endpoint of a Service. `pod` is namespace/name; it and `node` are empty for an address outside the cluster."""

    pod: str
    node: str


class Webhook(TypedDict):
    """One webhook of a configuration. It has either a `service`, as namespace/name, or a `url`."""

    kind: str
    configuration: str
    name: str
    fails_closed: bool
    service: str
    url: str
    rules: list[dict[str, Any]]
    namespace_selector: dict[str, Any]
    object_selector: dict[str, Any]
    conditional: bool
    """Whether its owner gave it matchConditions, which only an API server can evaluate."""
    endpoints: list[Endpoint]
    """Always empty for a URL, and for a Service of type ExternalName."""


def _service(webhook: Mapping[str, Any]) -> str:
    service = webhook["clientConfig"].get("service")
    return f"{service['namespace']}/{service['name']}" if service else ""


def ready_endpoints(service: str, slices: Iterable[KubernetesObject]) -> list[Endpoint]:
    """Return the ready endpoints of a Service; a pod with addresses of two families counts once."""
    found = {
        (f"{one['metadata']['namespace']}/{endpoint['targetRef']['name']}" if "targetRef" in endpoint else "", endpoint.get("nodeName", ""))
        for one in slices
        if f"{one['metadata']['namespace']}/{one['metadata']['labels'][SERVICE_NAME]}" == service
        for endpoint in one.get("endpoints") or []
        if endpoint.get("conditions", {}).get("ready", True)
    }
    return [Endpoint(pod=pod, node=node) for pod, node in sorted(found)]


def parse_webhooks(configurations: Iterable[KubernetesObject], slices: Sequence[KubernetesObject]) -> list[Webhook]:
    """Read webhook configurations, and the EndpointSlices of their Services."""
    return [
        Webhook(
            kind=configuration["kind"],
            configuration=configuration["metadata"]["name"],
            name=webhook["name"],
            fails_closed=webhook.get("failurePolicy") != "Ignore",
            service=_service(webhook),
            url=webhook["clientConfig"].get("url", ""),
            rules=webhook.get("rules", []),
            namespace_selector=webhook.get("namespaceSelector", {}),
            object_selector=webhook.get("objectSelector", {}),
            conditional=any(not one["name"].startswith(OURS) for one in webhook.get("matchConditions", [])),
            endpoints=ready_endpoints(_service(webhook), slices),
        )
        for configuration in configurations
        for webhook in configuration.get("webhooks", [])
    ]


def read_webhooks(kubectl: Kubectl) -> list[Webhook]:
    """Return all webhooks of the cluster."""
    configurations = kubectl.objects("get", CONFIGURATIONS)
    names = ",".join(sorted({webhook["service"].partition("/")[2] for webhook in parse_webhooks(configurations, []) if webhook["service"]}))
    slices = kubectl.objects("get", "endpointslices", "--all-namespaces", f"--selector={SERVICE_NAME} in ({names})") if names else []
    return parse_webhooks(configurations, slices)
