# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of each HAProxy and keepalived that is there: it stays, makes way for the new endpoint, or is stopped in the last stage."""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import HAPROXY, KEEPALIVED, REPORTER, Daemon
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.endpoints import Endpoints, use


class Running(NamedTuple):
    """A daemon on a host."""

    host: Host
    name: str
    daemon: Daemon

    def __str__(self) -> str:
        name = {HAPROXY: "HAProxy", REPORTER: "the health reporter"}.get(self.name, self.name)
        return f"{name} (static pod)" if self.daemon["manifest"] else name

    @property
    def holds(self) -> bool:
        """Whether its host has one of its virtual addresses."""
        return any(str(address) in self.daemon["addresses"] for _name, address, _network in self.host.networks())


class Daemons:
    """The daemons of all hosts."""

    def __init__(self, endpoints: Endpoints) -> None:
        self.endpoints, self.situation = endpoints, endpoints.situation
        self.vip = str(self.situation.endpoint_address) if self.situation.endpoint_type.floating else None
        self.vips = {str(address) for address in self.situation.virtual_ips.values()}
        # The new keepalived takes these over too, so the last stage must not release them.
        self.vips.update(self.situation.inputs.forwarded_addresses if self.situation.inputs.forwarded_ports else ())

    def named(self, name: str) -> list[Running]:
        return [Running(host, name, daemon) for host in self.endpoints.hosts for daemon in use(host)["daemons"][name]]

    def other_backends(self, one: Running) -> list[str]:
        """Where a HAProxy forwards to, besides this cluster's API servers and those that are still to join."""
        request = self.situation.request
        found = {host: request.found[host] for host in self.situation.inventory.control_planes if host in request.found}
        names = {name.lower().partition(".")[0] for host, node in found.items() for name in (host, node["hostname"], node["node_name"] or host, "localhost")}
        addresses = {entry["address"] for node in found.values() for interface in node["interfaces"] for entry in interface["addresses"]}

        def is_ours(backend: str) -> bool:
            host, _colon, port = backend.rpartition(":")
            address = as_address(host.strip("[]"))
            return port == str(API_SERVER) and (str(address) in addresses if address else host.lower().partition(".")[0] in names)

        return [] if one.daemon["own"] else [backend for backend in one.daemon["backends"] if not is_ours(backend)]

    def _is_in_the_way(self, one: Running) -> bool:
        is_proxy, daemon = one.host in self.situation.proxies, one.daemon
        if one.name == HAPROXY:
            # A service is reloaded with our configuration instead.
            return is_proxy and bool(daemon["manifest"]) and self.endpoints.new.port in daemon["ports"]
        if self.vip is None or (is_proxy and daemon["own"] and daemon["addresses"][:1] == [self.vip]):
            return False
        # A host has one keepalived. Those of other hosts would take the old address when this one stops.
        return is_proxy or daemon["own"] or not {*self.endpoints.addresses, *self.vips}.isdisjoint(daemon["addresses"])

    @cached_property
    def displaced(self) -> list[Running]:
        """Those that stop before the new endpoint starts on their host."""
        return [one for name in (KEEPALIVED, HAPROXY) for one in self.named(name) if self._is_in_the_way(one)]

    @property
    def holders(self) -> list[Host]:
        """The hosts that serve the old virtual IP until the others serve the new endpoint."""
        return [host for host in self.endpoints.hosts if any(one.host is host and one.holds for one in self.displaced)]

    @property
    def virtual(self) -> set[str]:
        """The old virtual addresses that stay on their holder, without keepalived, until the last stage."""
        recorded = {address for record in self.endpoints.records for address in record["virtual"]}
        return {*recorded, *(address for one in self.displaced for address in one.daemon["addresses"])} - self.vips

    def _served_the_old(self, one: Running) -> bool:
        is_proxy, daemon = one.host in self.situation.proxies, one.daemon
        if one.name == REPORTER:
            return not (self.situation.proxies or self.situation.inputs.balancer_has_reporters)
        if one.name == KEEPALIVED:
            moves_only_old = set() < set(daemon["addresses"]) <= self.endpoints.addresses and not daemon["further"]
            return self.vip is None and (daemon["own"] or moves_only_old)
        serves_only_old = bool(daemon["backends"]) and not self.other_backends(one) and not self.endpoints.ports.isdisjoint(daemon["ports"])
        return daemon["replaced"] or serves_only_old if daemon["manifest"] else not is_proxy and (daemon["own"] or serves_only_old)

    @cached_property
    def _left_over(self) -> list[Running]:
        return [one for name in (KEEPALIVED, HAPROXY, REPORTER) for one in self.named(name) if self._served_the_old(one) and one not in self.displaced]

    @cached_property
    def left_running(self) -> list[Running]:
        """Those that a load balancer of someone else may depend on: all of the owner's, and ours if the new name leads to them."""
        if self.situation.proxies:
            return []
        theirs = {address for host in self.situation.nodes if not self.endpoints.entry(host) for address in self.endpoints.targets(host)}
        ours = {str(address) for host in self.endpoints.hosts for _name, address, _network in host.networks()}
        is_needed = not ours.isdisjoint({*theirs, self.situation.inputs.endpoint_address})
        return [one for one in self._left_over if is_needed or not one.daemon["own"]]

    @property
    def retired(self) -> list[Running]:
        """Those that stop in the last stage, keepalived first."""
        return [one for one in self._left_over if one not in self.left_running]

    @property
    def inherited_ports(self) -> set[int]:
        """The old ports at which clients will arrive on the new endpoint's hosts, because the name or the virtual IP stays."""
        keeps_address = self.vip in self.endpoints.addresses
        return {one.port for one in self.endpoints.old if keeps_address or one.host == self.endpoints.new.host} - {self.endpoints.new.port}

    def further_binds(self, host: Host) -> list[str]:
        """Where the HAProxy of a proxy listens for the old endpoint, as `bind` has it, until the last stage."""
        if host not in self.situation.proxies or host.found is None:
            return []
        of_pods = {port for one in use(host)["daemons"][HAPROXY] if one["manifest"] for port in one["ports"]}
        of_service = {port for one in use(host)["daemons"][HAPROXY] if not one["manifest"] for port in one["ports"]} - of_pods
        listeners = [one for one in host.found["listening"] if one["process"] == HAPROXY and one["port"] in self.endpoints.ports & of_service]
        # The virtual IP is not always there to be bound.
        places = [("127.0.0.1" if one["address"] == "127.0.0.1" else "::" if ":" in one["address"] else "*", one["port"]) for one in listeners]
        own = self.situation.endpoint_type.proxy_address
        free = self.inherited_ports - {one["port"] for one in host.found["listening"]}
        places += [("::" if 6 in self.situation.virtual_ips else own, port) for port in sorted(free)]
        return list(dict.fromkeys(f"{address}:{port}" for address, port in places if port != self.endpoints.new.port or own not in ("*", address)))

    @property
    def lacking(self) -> list[Host]:
        """The proxies on which one of our daemons is still to be set up."""
        needed = (HAPROXY, KEEPALIVED) if self.vip else (HAPROXY,)
        return [host for host in self.situation.proxies if not all(any(one["own"] for one in use(host)["daemons"][name]) for name in needed)]
