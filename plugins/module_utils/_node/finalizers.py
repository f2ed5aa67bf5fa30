# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Delete Nodes that have finalizers, whose controllers may be down or uninstalled."""

from __future__ import annotations

import json
import time
from typing import Callable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject

# The ConfigMap with the finalizers that a restore has removed: one key for each Node, one line for each finalizer.
RECORD = "quorum-kubeadm-node-finalizers"
NAMESPACE = "--namespace=kube-system"
# Seconds that a controller gets to remove its finalizer.
GRACE = 60
PAUSE = 2.0


def _of(node: KubernetesObject) -> list[str]:
    return list(node["metadata"].get("finalizers") or [])


def _remove(kubectl: Kubectl, name: str) -> None:
    try:
        kubectl("patch", "node", name, "--type=merge", "--patch", json.dumps({"metadata": {"finalizers": None}}))
    except KubectlError as error:
        if "(NotFound)" not in str(error):
            raise


def delete_node(kubectl: Kubectl, name: str, grace: float = GRACE, sleep: Callable[[float], None] = time.sleep) -> list[str]:
    """Delete a Node; return the finalizers that it still had after `grace` seconds, and that were therefore removed."""
    kubectl.within()("delete", "node", name, "--ignore-not-found", "--wait=false")
    for _attempt in attempts(kubectl.deadline.anew(grace), PAUSE, sleep):
        found = kubectl.within().objects("get", "node", name, "--ignore-not-found")
        # Without the timestamp, it is a new Node of that name.
        if not found or "deletionTimestamp" not in found[0]["metadata"]:
            return []
    _remove(kubectl.within(), name)
    return _of(found[0])


def _recorded(kubectl: Kubectl) -> dict[str, str]:
    found = kubectl.objects(NAMESPACE, "get", "configmap", RECORD, "--ignore-not-found")
    return dict(found[0].get("data") or {}) if found else {}


def set_aside(kubectl: Kubectl, nodes: Sequence[KubernetesObject]) -> None:
    """Record and remove the finalizers of Nodes that will join again. A controller that finalized such a Node might destroy its machine."""
    held = {node["metadata"]["name"]: "\n".join(_of(node)) for node in nodes if _of(node)}
    if not held:
        return
    before = _recorded(kubectl)
    record = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": RECORD}, "data": {**before, **held}}
    kubectl(NAMESPACE, "replace" if before else "create", "--validate=false", "-f", "-", stdin=json.dumps(record))
    for name in held:
        _remove(kubectl, name)


def put_back(kubectl: Kubectl, check_mode: bool = False) -> list[str]:
    """Add the recorded finalizers to the Nodes that have joined again; return a sentence for each recorded Node."""
    said = []
    for name, lines in _recorded(kubectl).items():
        finalizers = lines.splitlines()
        if not kubectl.objects("get", "node", name, "--ignore-not-found"):
            said.append(f"Node {name} has not joined again, and was deleted without waiting for its finalizers: {', '.join(finalizers)}.")
            continue
        if not check_mode:
            # Merged with those that the new Node has.
            kubectl("patch", "node", name, "--type=strategic", "--patch", json.dumps({"metadata": {"finalizers": finalizers}}))
        said.append(f"Node {name} has its finalizers again: {', '.join(finalizers)}.")
    if said and not check_mode:
        kubectl(NAMESPACE, "delete", "configmap", RECORD, "--ignore-not-found", "--wait=false")
    return said
