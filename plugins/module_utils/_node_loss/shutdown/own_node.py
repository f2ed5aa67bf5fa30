# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node tells the cluster at a shutdown and after a boot, with its kubelet's certificate. Nothing is deleted, so a boot needs no controller."""

from __future__ import annotations

import json
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Mapping, Sequence
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import client_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import is_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer_label import INCLUSION, SHUTDOWN, excluded_for, exclusion, is_excluded
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    CA_CERTIFICATE,
    KUBELET_CERTIFICATE,
    KUBELET_KUBECONFIG,
    kubeconfig_server,
    located,
    read_node_name,
)

# Seconds for one answer.
ANSWER = 3.0
SIDE_BY_SIDE = 8


class OwnNode:
    """A request that has not succeeded by its deadline raises Refused."""

    def __init__(self, name: str, client: Client) -> None:
        self._name, self._client, self._path = name, client, f"/api/v1/nodes/{name}"

    def _ask(self, deadline: Deadline, path: str, patch: Mapping[str, Any] | None = None) -> KubernetesObject:
        if not deadline.left:
            raise Refused(f"{path}: no time is left")
        if patch is None:
            answer, _cause = self._client.ask(deadline, "GET", path)
        else:
            answer, _cause = self._client.ask(deadline, "PATCH", path, json.dumps(patch), {"Content-Type": "application/strategic-merge-patch+json"})
        if answer.status != 200:
            raise Refused(f"{path}: {answer.message}")
        return answer.content

    def pods(self, deadline: Deadline) -> list[KubernetesObject]:
        """Return the pods of this node."""
        return self._ask(deadline, f"/api/v1/pods?fieldSelector=spec.nodeName%3D{self._name}")["items"] or []

    def leave_balancers(self, deadline: Deadline) -> bool:
        """Return whether there is a load balancer that has yet to follow."""
        if is_excluded(self._ask(deadline, self._path)):
            return False
        if not self._ask(deadline, "/api/v1/services?fieldSelector=spec.type%3DLoadBalancer")["items"]:
            return False
        self._ask(deadline, self._path, exclusion(SHUTDOWN))
        return True

    def join_balancers(self, deadline: Deadline, wait_for_pods: bool) -> bool:
        """Undo that, and return whether it is done. The Node is Ready before the DaemonSets of its network are."""
        if excluded_for(self._ask(deadline, self._path)) != SHUTDOWN:
            return True
        for pod in self.pods(deadline) if wait_for_pods else ():
            if not is_ready(pod) and any(owner["kind"] == "DaemonSet" for owner in pod["metadata"].get("ownerReferences", [])):
                return False
        self._ask(deadline, self._path, INCLUSION)
        return True

    def leave_services(self, pods: Sequence[KubernetesObject], deadline: Deadline) -> list[str]:
        """Mark pods as the node controller marks those of a lost node; return the error of each that was not."""
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        unready = {"type": "Ready", "status": "False", "reason": "NodeShutdown", "message": "The node is shutting down.", "lastTransitionTime": now}

        def mark(pod: KubernetesObject) -> str:
            path = f"/api/v1/namespaces/{pod['metadata']['namespace']}/pods/{pod['metadata']['name']}/status"
            try:
                self._ask(deadline, path, {"metadata": {"uid": pod["metadata"]["uid"]}, "status": {"conditions": [unready]}})
            except Refused as error:
                return str(error)
            return ""

        with ThreadPoolExecutor(SIDE_BY_SIDE) as threads:
            return list(filter(None, threads.map(mark, pods)))


def own_node(root: Path) -> OwnNode | None:
    """Return None on a host that is no node."""
    server = urlsplit(kubeconfig_server(text_of(root / KUBELET_KUBECONFIG)) or "")
    if not server.hostname:
        return None
    if not (name := read_node_name(root)):
        raise Refused(f"/{KUBELET_CERTIFICATE} is not the certificate of a node")
    return OwnNode(name, Client(server.hostname, server.port or 443, client_context(located(root, CA_CERTIFICATE), root / KUBELET_CERTIFICATE), ANSWER))
