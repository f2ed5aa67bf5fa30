# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes in a snapshot whose machines have been replaced since. The cloud controller manager would delete them, and their kubelets not register again."""

from __future__ import annotations

import json
from collections.abc import Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._cloud.cloud_nodes import TAINT, is_tainted
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import all_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import finalizers


def successor(node: KubernetesObject, provider_id: str, external: bool) -> KubernetesObject:
    """It keeps the labels, taints and pod CIDRs. Without addresses, since a kubelet would not correct the old machine's: it leaves them to the controller."""
    taints = node["spec"].get("taints", [])
    added = [{"key": TAINT, "value": "true", "effect": "NoSchedule"}] if external and not is_tainted(taints) else []
    metadata = {key: value for key, value in node["metadata"].items() if key in ("name", "labels", "annotations")}
    spec = {**node["spec"], "providerID": provider_id, "taints": [*taints, *added]}
    # A kubelet admits pods by the resources in its Node, even before it has reported its own. Without any, it rejects and stops the static pods too.
    status = {key: value for key, value in node.get("status", {}).items() if key in ("capacity", "allocatable")}
    return {"apiVersion": "v1", "kind": "Node", "metadata": metadata, "spec": spec, "status": status}


def replace_nodes(kubectl: Kubectl, provider_ids: Mapping[str, str], external: bool) -> None:
    """Create each Node again that has another provider ID, which cannot be changed. If this is killed in between, the next run registers the node."""
    for node in all_nodes(kubectl) if provider_ids else ():
        name, former = node["metadata"]["name"], node["spec"].get("providerID")
        if not former or provider_ids.get(name, former) == former:
            continue
        finalizers.set_aside(kubectl.within(), [node])
        finalizers.delete_node(kubectl, name, grace=0)
        new = successor(node, provider_ids[name], external)
        try:
            kubectl.within()("create", "--validate=false", "--filename=-", stdin=json.dumps(new))
        except KubectlError as error:
            if "(AlreadyExists)" not in str(error):
                raise
            # Its kubelet has registered first.
            kubectl.within()("patch", "node", name, "--type=merge", "--patch", json.dumps({"metadata": new["metadata"]}))
