# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Take a drained node out of load balancers. Its DaemonSets' pods and node ports would get traffic until the machine is off."""

from __future__ import annotations

import json
import time
from typing import Callable, Collection, Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_label import SECONDS, VISIT, excluded_for, exclusion, is_excluded
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, condition


def dependents(
    node: str, wave: Collection[str], nodes: Iterable[KubernetesObject], services: Sequence[KubernetesObject], slices: Iterable[KubernetesObject]
) -> list[str]:
    """Return the Services whose load balancers use this node, and have none outside its wave."""
    targets = {one["metadata"]["name"] for one in nodes if not is_excluded(one) and condition(one, "Ready").get("status") == "True"}
    local: dict[str, set[str]] = {}
    for one in slices:
        name = f"{one['metadata']['namespace']}/{one['metadata'].get('labels', {}).get('kubernetes.io/service-name')}"
        local.setdefault(name, set()).update(end.get("nodeName") for end in one.get("endpoints") or [] if end.get("conditions", {}).get("ready", True))
    found = []
    for one in services:
        name = f"{one['metadata']['namespace']}/{one['metadata']['name']}"
        usable = targets & local.get(name, set()) if one["spec"].get("externalTrafficPolicy") == "Local" else targets
        if node in usable and usable <= {node, *wave}:
            found.append(name)
    return found


def exclude(node: KubernetesObject, wave: Collection[str], kubectl: Kubectl, sleep: Callable[[float], None] = time.sleep) -> str:
    """Set the label, and give load balancers time. Return a warning if the node has to stay: it goes on serving through most visits."""
    name = node["metadata"]["name"]
    if is_excluded(node) and not excluded_for(node):
        return ""
    services = list(kubectl.pages("/api/v1/services", "spec.type=LoadBalancer"))
    namespaces = sorted({one["metadata"]["namespace"] for one in services if one["spec"].get("externalTrafficPolicy") == "Local"})
    slices = (one for namespace in namespaces for one in kubectl.pages(f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"))
    if services and (needing := dependents(name, wave, kubectl.pages("/api/v1/nodes"), services, slices)):
        return f"{name} stays in load balancers, because those of these Services have no other node: {', '.join(needing)}."
    kubectl.within()("patch", "node", name, "--type=merge", "--patch", json.dumps(exclusion(VISIT)))
    if services:
        sleep(SECONDS)
    return ""
