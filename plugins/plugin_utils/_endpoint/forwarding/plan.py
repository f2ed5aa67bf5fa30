# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `forwarding` of a plan: which ports the proxies forward, at which addresses, and to which nodes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.forwarder_facts import Forwarder
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import indexed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class Backend(TypedDict):
    """A node, by its names in the inventory and in the cluster."""

    host: str
    name: str
    address: str


class HealthCheck(TypedDict):
    """An HTTP request to each backend."""

    path: str
    port: int


class ForwardedPort(TypedDict):
    """An item of cluster_forwarded_ports, with its nodes resolved."""

    port: int
    target_port: int
    health_check: HealthCheck | None
    proxy_protocol: bool
    backends: list[Backend]


class Forwarding(TypedDict):
    """What all proxies forward."""

    addresses: list[str]
    max_connections: int
    ports: list[ForwardedPort]
    updated: NotRequired[list[str]]
    """The proxies whose backends a removal, or a join that excludes them, changes."""


def addresses(situation: Situation) -> list[str]:
    """Where clients connect."""
    return situation.inputs.forwarded_addresses or [str(address) for address in situation.virtual_ips.values()]


def groups(situation: Situation) -> dict[str, Sequence[str]]:
    """The groups that `nodes` may name. A control plane that is in the group workers counts as one."""
    workers = [host.host for host in situation.nodes if host.also_worker or not host.control_plane]
    given = situation.request.all_groups
    return {**given, "control_planes": situation.inventory.control_planes, "workers": [*workers, *given.get("workers", ())]}


def selected(names: Sequence[str], situation: Situation) -> list[Host]:
    """The nodes among some hosts and groups, without those that leave in this run."""
    known = groups(situation)
    hosts = {host for name in names for host in (name, *known.get(name, ()))}
    return [host for host in situation.nodes if host.host in hosts]


def _backends(names: Sequence[str], situation: Situation) -> list[Backend]:
    """Members, and hosts that join in this run. Neither --limit nor the inventory's order changes the result for members."""
    cluster, joins = situation.request.cluster, situation.request.procedure.gives_steps
    registered = {node["name"] for node in cluster["nodes"]} if cluster else set()
    # Without an answer of the cluster, nothing says that a host which was not asked has left it.
    is_unknown = not registered and not situation.is_new
    return [
        Backend(host=host.host, name=host.name, address=str(host.address))
        for host in sorted(selected(names, situation), key=lambda host: host.name)
        if host.address and (host.name in registered or host.in_service or (joins and host.in_run) or (is_unknown and host.found is None))
    ]


def forwarding(situation: Situation) -> Forwarding | None:
    """None if nothing is forwarded."""
    inputs = situation.inputs
    if not (inputs.forwarded_ports and situation.virtual_ips):
        return None
    return Forwarding(
        addresses=addresses(situation),
        max_connections=inputs.forwarded_max_connections,
        ports=[
            ForwardedPort(
                port=item["port"],
                target_port=item["target_port"],
                health_check=item["health_check"],
                proxy_protocol=item["proxy_protocol"],
                backends=_backends(item["nodes"], situation),
            )
            for item in inputs.forwarded_ports
        ],
    )


def configured(ports: Sequence[ForwardedPort], at: Sequence[str], there: Forwarder) -> Iterator[int]:
    """The ports that a proxy's file has as planned. It may have an old virtual IP too, and without backends it does not show their settings."""
    in_file = indexed(there["ports"] if set(at) <= set(there["addresses"]) else (), lambda one: one["port"])
    for port in ports:
        wanted = {**port, "backends": {one["name"]: one["address"] for one in port["backends"]}}
        keys = list(wanted) if port["backends"] else ["backends"]
        if any(all(one[key] == wanted[key] for key in keys) for one in in_file.get(port["port"], ())):
            yield port["port"]


def summary_rows(situation: Situation) -> list[tuple[list[str], str]]:
    """A row of the printed plan for each port that this run adds, changes or removes."""
    wanted, rows = forwarding(situation), []
    found = [there for proxy in situation.proxies if proxy.found and (there := proxy.found.get("forwarder"))]
    ports = wanted["ports"] if wanted else []
    unchanged = {number for there in found for number in configured(ports, addresses(situation), there)}
    for port in ports:
        if port["port"] not in unchanged:
            nodes = abridged([one["host"] for one in port["backends"]], 5) or "no node yet"
            rows.append(([f"port {port['port']}"], f"is forwarded from {listed(addresses(situation))} to port {port['target_port']} of {nodes}"))
    gone = {one["port"] for there in found for one in there["ports"]} - {port["port"] for port in ports}
    return [*rows, *(([f"port {number}"], "is no longer forwarded") for number in sorted(gone))]
