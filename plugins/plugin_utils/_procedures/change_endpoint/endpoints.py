# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The new endpoint, and the old ones as the hosts and the cluster show them."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from typing import NamedTuple, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.facts import EndpointUse, Record
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import References
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import follows_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import View, split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class Server(NamedTuple):
    """A name or an address, and a port."""

    host: str
    port: int

    def __str__(self) -> str:
        return f"{url_host(self.host)}:{self.port}"


def servers(texts: Iterable[str | None]) -> list[Server]:
    """The servers of URLs or of `host:port`, each once."""
    found = (split_endpoint((text or "").removeprefix("https://").rstrip("/")) for text in texts)
    return list(dict.fromkeys(Server(*one) for one in found if one))


def use(host: Host) -> EndpointUse:
    """What a host has told; the checks refuse a run in which one has not."""
    return cast(Node, host.found)["endpoint_use"]


class Endpoints:
    """Where clients go now, and where they are to go."""

    def __init__(self, situation: Situation) -> None:
        self.situation = situation
        self.hosts = list(situation.hosts.values())
        self.new = servers([situation.endpoint_host_port])[0]
        self.records = [record for host in self.hosts if (record := use(host)["record"])]
        self.references = use(situation.hosts[situation.course.primary])["references"] or References(config_maps={}, pods={}, daemon_sets=[])

    @cached_property
    def in_use(self) -> list[Server]:
        """What the cluster's ConfigMaps and the nodes' kubeconfigs name."""
        living = self.situation.request.cluster
        kubeconfigs = (url for host in self.situation.nodes for url in use(host)["kubeconfigs"].values())
        return servers([living["endpoint"] if living else None, *self.references["config_maps"].values(), *kubeconfigs])

    @cached_property
    def old(self) -> list[Server]:
        """The other servers that are in use, or were when an earlier run began."""
        return [one for one in servers([*(text for record in self.records for text in record["servers"]), *map(str, self.in_use)]) if one != self.new]

    @property
    def ports(self) -> set[int]:
        """The old endpoint may have the new one's name and port, and another address."""
        return {one.port for one in (*self.old, self.new)}

    def entry(self, host: Host) -> list[dict[str, str]]:
        """The node's line for the new name in /etc/hosts, if it gets one."""
        view = View(self.situation.inputs.endpoint_address, str(host.address), "", True, host.control_plane)
        address = "" if as_address(self.new.host) else self.situation.endpoint_type.resolves_to(view)
        return [{"name": self.new.host, "address": address}] if address else []

    def targets(self, host: Host) -> list[str]:
        """The addresses of the new endpoint for a node."""
        if as_address(self.new.host):
            return [self.new.host]
        return [entry["address"] for entry in self.entry(host)] or use(host)["resolved_by_others"]

    def known_addresses(self, host: Host) -> list[str]:
        """Where a host's kubeconfigs have led it since the change began, the first ones first."""
        record = use(host)["record"]
        return list(dict.fromkeys([*(record["addresses"] if record else []), *use(host)["addresses"]]))

    @cached_property
    def addresses(self) -> set[str]:
        """The same for all hosts."""
        return {address for host in self.hosts for address in self.known_addresses(host)}

    def is_api_server(self, server: Server) -> bool:
        """Whether it is an API server itself, which stays whatever becomes of the endpoint."""
        return server.port == API_SERVER and any(server.host in (host.name, str(host.address)) for host in self.situation.control_planes)

    def old_peers(self, host: Host) -> list[Server]:
        """The addresses and ports that a node must stop connecting to."""
        every = (Server(address, port) for address in self.known_addresses(host) for port in sorted(self.ports))
        return [one for one in every if not self.is_api_server(one) and not (one.port == self.new.port and one.host in self.targets(host))]

    def has_moved(self, host: Host) -> bool:
        """Whether a node's files lead to the new endpoint."""
        told = use(host)
        is_named = all(entry in self.entry(host) for entry in told["own_entries"] if entry["name"] == self.new.host)
        return servers(told["kubeconfigs"].values()) in ([], [self.new]) and set(told["addresses"]) <= set(self.targets(host)) and is_named

    @cached_property
    def pods(self) -> dict[Server, list[str]]:
        """The pods that are told to use an old endpoint, and that this procedure does not move."""
        old = {*self.old, *(peer for host in self.situation.nodes for peer in self.old_peers(host))}
        others = {text: [pod for pod in pods if not follows_endpoint(self.situation, pod)] for text, pods in self.references["pods"].items()}
        return {server: pods for text, pods in others.items() for server in servers([text]) if pods and server in old}

    def record(self, host: Host, virtual: Iterable[str]) -> Record:
        """What a host remembers. The new endpoint is in it too, in case the inventory is changed again before the last stage."""
        return Record(
            since=min((record["since"] for record in self.records), default=f"{self.situation.request.now:%Y-%m-%dT%H:%M:%SZ}"),
            servers=[str(one) for one in (*self.old, self.new)],
            addresses=list(dict.fromkeys([*self.known_addresses(host), *(self.targets(host) if host.node else [])])),
            virtual=sorted(virtual),
        )
