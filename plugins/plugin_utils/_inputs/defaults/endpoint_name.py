# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The endpoint's name: the one that the cluster has, otherwise the collection's."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from statistics import mode
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import DEFAULT_NAME, ENDPOINT_TYPES, split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

INPUT = "cluster_endpoint_name"


def _host(endpoint: str | None) -> str:
    """Of a controlPlaneEndpoint, or of the server in a kubeconfig."""
    split = split_endpoint((endpoint or "").removeprefix("https://").rstrip("/"))
    return split[0] if split else ""


def used_by(nodes: Iterable[Node]) -> str:
    """The name or address in the kubeconfigs of most of these hosts."""
    return mode([host for node in nodes if (host := _host(node.get("endpoint")))] or [""])


def name_for(inputs: ClusterInputs, endpoint: str | None) -> str:
    """The name of a cluster that has this endpoint so far, if any. Empty where only the owner can know it."""
    kind, there = ENDPOINT_TYPES[inputs.endpoint_type], _host(endpoint)
    if not kind.named:
        return ""
    address = as_address(there)
    # An address cannot stand for another one, or for each node's own HAProxy: such a cluster is about to change its endpoint.
    if there and (address is None or (kind.from_outside and as_address(inputs.endpoint_address) in (None, address))):
        return there
    # Only /etc/hosts knows the default, so a load balancer without an address cannot have it.
    return "" if kind.balanced and not inputs.endpoint_address else DEFAULT_NAME


def with_name(variables: Mapping[str, Any], node: Node | None = None) -> Mapping[str, Any]:
    """A host's variables with the name to ask it about, before there is a plan."""
    if variables.get(INPUT) is not None:
        return variables
    return {**variables, INPUT: name_for(read_inputs({"": variables}).cluster, used_by([node] if node else [])) or None}


def choose(situation: Situation) -> dict[str, str]:
    living = situation.request.cluster
    if situation.is_new:
        there = None
    elif living and living["reachable"]:
        there = living["endpoint"]
    else:
        there = used_by(situation.request.found.values())
    return {"endpoint_name": name_for(situation.inputs, there)}
