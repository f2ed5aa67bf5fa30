# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A snapshot from before `change_endpoint`: the restored cluster gets the endpoint that its machines use today."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import SHUTDOWN_FLAGS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES, split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.endpoint_name import name_for, used_by
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Endpoint = tuple[str, int]


def _used(hosts: Mapping[str, Node], state: str) -> dict[str, Endpoint]:
    servers = {host: (node["endpoint"] or "").removeprefix("https://").rstrip("/") for host, node in hosts.items() if node["state"] == state}
    return {host: endpoint for host, server in servers.items() if (endpoint := split_endpoint(server))}


def moved(request: Request, hosts: Mapping[str, Node]) -> Request:
    """Give the snapshot's cluster the endpoint that it has by now; the shared check compares the inventory with that. hosts: as they were found."""
    inputs = read_inputs(request.variables).cluster
    kind = ENDPOINT_TYPES.get(inputs.endpoint_type)
    if request.cluster is None or kind is None or not kind.named:
        return request
    name = inputs.endpoint_name or name_for(inputs, used_by(hosts.values()) or request.cluster["endpoint"])
    if not name:
        return request
    stored, wanted = split_endpoint(request.cluster["endpoint"]), split_endpoint(f"{url_host(name)}:{inputs.endpoint_port or kind.port}")
    workers, control_planes = (set(_used(hosts, state).values()) for state in ("worker", "control_plane"))
    # Against both the snapshot and the inventory, the kubeconfigs of one kind of host are too little: they may have been edited.
    used = workers & control_planes if wanted == stored else workers | control_planes
    today = wanted if not used or wanted in workers | control_planes else stored if stored in used else min(used)
    if today is None or today == stored:
        return request
    return replace(request, cluster={**request.cluster, "endpoint": f"{url_host(today[0])}:{today[1]}"})


def with_endpoint(archived: Mapping[str, Any], described: Mapping[str, Any]) -> dict[str, Any]:
    """An archive's ClusterConfiguration with what `change_endpoint` has changed since. The address behind a name is only among the certificate's names."""
    if not described.get("controlPlaneEndpoint"):
        return dict(archived)
    stored, own = archived.get("apiServer") or {}, described.get("apiServer") or {}
    names, flags = own.get("certSANs") or [], stored.get("extraArgs") or []
    if split_endpoint(archived.get("controlPlaneEndpoint")) == split_endpoint(described["controlPlaneEndpoint"]):
        kept = stored.get("certSANs") or []
        return dict(archived) if set(names) <= set(kept) else {**archived, "apiServer": {**stored, "certSANs": list(dict.fromkeys([*kept, *names]))}}
    lacking = set(SHUTDOWN_FLAGS) - {flag["name"] for flag in flags}
    server = {**stored, "certSANs": names, "extraArgs": [*flags, *(flag for flag in own.get("extraArgs") or [] if flag["name"] in lacking)]}
    return {**archived, "controlPlaneEndpoint": described["controlPlaneEndpoint"], "apiServer": server}


def warnings(situation: Situation) -> Iterator[str]:
    restoration, wanted = situation.request.restoration, situation.endpoint_host_port
    if not (restoration and restoration.snapshot and situation.endpoint_type.named):
        return
    if (archived := restoration.snapshot["cluster"]) and split_endpoint(archived["endpoint"]) != split_endpoint(wanted):
        had = f"the endpoint {archived['endpoint']}" if archived["endpoint"] else "no endpoint"
        yield f"The snapshot has {had}. The restored cluster gets the inventory's, {wanted}."
    if others := [host for host, used in _used(situation.request.found, "worker").items() if used != split_endpoint(wanted)]:
        yield (
            f"{listed(others)} {verb(others, 'uses', 'use')} another endpoint than {wanted}, and may not reach the restored cluster. "
            "If the endpoint has changed since the snapshot, write the new one into the inventory."
        )
