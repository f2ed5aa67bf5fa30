# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The taint of nodes that a run has yet to drain. Evicted pods prefer the other nodes, and so are not evicted again."""

from __future__ import annotations

import json
from typing import Collection, Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import OURS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

# A key of our own: operators such as CloudNativePG take the taints of a cordon and of autoscalers as a drain that has begun.
PENDING = f"{OURS}drain-pending"
TAINT = {"key": PENDING, "effect": "PreferNoSchedule"}
CONFLICTS = 10


def is_pending(node: KubernetesObject) -> bool:
    """Tell whether a Node has the taint."""
    return any(taint["key"] == PENDING for taint in node.get("spec", {}).get("taints") or [])


def _set(transport: Transport, node: KubernetesObject, pending: bool) -> str:
    path = f"/api/v1/nodes/{node['metadata']['name']}"
    for _attempt in range(CONFLICTS):
        if is_pending(node) == pending:
            return ""
        others = [taint for taint in node.get("spec", {}).get("taints") or [] if taint["key"] != PENDING]
        # A patch replaces the whole list, so it holds only for the version that was read.
        patch = {"metadata": {"resourceVersion": node["metadata"]["resourceVersion"]}, "spec": {"taints": [*others, TAINT] if pending else others}}
        answer = transport("PATCH", path, json.dumps(patch), {"Content-Type": "application/merge-patch+json"})
        if answer.status == 200:
            return ""
        if answer.status == 409:
            answer = transport("GET", path, None, {})
        if answer.status != 200:
            return "" if answer.status == 404 else answer.message or str(answer.status)
        node = json.loads(answer.text)
    return "others keep changing the Node"


def set_pending(transport: Transport, node: KubernetesObject, pending: bool) -> str:
    """Add or remove the taint; return why that failed. It is only a preference, and stops no drain."""
    try:
        return _set(transport, node, pending)
    except Refused as error:
        return str(error)


def taint_only(transport: Transport, nodes: Iterable[KubernetesObject], names: Collection[str]) -> list[str]:
    """Leave the taint on the Nodes of these names and on no other; return warnings. Raises Refused if the API server does not answer."""
    failed: dict[bool, list[str]] = {}
    for node in nodes:
        name = node["metadata"]["name"]
        if why := _set(transport, node, name in names):
            failed.setdefault(name in names, []).append(f"{name}: {why}")
    texts = {
        True: f"Pods may be evicted more than once, because the taint {PENDING} could not be set",
        False: f"Run `kubectl taint nodes --all {PENDING}-`, because that taint could not be removed",
    }
    return [f"{texts[pending]} on {len(reasons)} of the nodes. {reasons[0]}" for pending, reasons in failed.items()]
