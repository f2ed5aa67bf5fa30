# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of each HAProxy and keepalived that is there: it stays, makes way for the new endpoint, or is stopped in the last stage."""

from __future__ import annotations

from functools import cached_property
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint_change.proxy_daemons import HAPROXY, KEEPALIVED, REPORTER, Daemon
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import API_SERVER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.endpoints import Endpoints, use
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host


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

    @property
    def serves_others(self) -> bool:
        """Whether a HAProxy forwards to anything but API servers."""
        return bool(set(self.daemon["backend_ports"]) - {API_SERVER})


class Daemons:
    """The daemons of all hosts."""

    def __init__(self, endpoints: Endpoints) -> None:
        self.endpoints, self.situation = endpoints, endpoints.situation
        self.vip = str(self.situation.endpoint_address) if self.situation.endpoint_type.floating else None

    def named(self, name: str) -> list[Running]:
        return [Running(host, name, daemon) for host in self.endpoints.hosts for daemon in use(host)["daemons"][name]]

    def _is_in_the_way(self, one: Running) -> bool:
        is_proxy, daemon = one.host in self.situation.proxies, one.daemon
        if one.name == HAPROXY:
            # A service is reloaded with our configuration instead.
            return is_proxy and bool(daemon["manifest"]) and self.endpoints.new.port in daemon["ports"]
        if self.vip is None or (is_proxy and daemon["own"] and daemon["addresses"] == [self.vip]):
            return False
        # A host has one keepalived. Those of other hosts would take the old address when this one stops.
        return is_proxy or daemon["own"] or not {*self.endpoints.addresses, self.vip}.isdisjoint(daemon["addresses"])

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
        return {*recorded, *(address for one in self.displaced for address in one.daemon["addresses"])} - {self.vip or ""}

    def _served_the_old(self, one: Running) -> bool:
        is_proxy, daemon = one.host in self.situation.proxies, one.daemon
        if one.name == REPORTER:
            return not self.situation.proxies
        if one.name == KEEPALIVED:
            return self.vip is None and (daemon["own"] or set() < set(daemon["addresses"]) <= self.endpoints.addresses)
        if daemon["manifest"]:
            # No ports are known of one whose file our configuration has replaced.
            return not one.serves_others and (not daemon["ports"] or not self.endpoints.ports.isdisjoint(daemon["ports"]))
        return not is_proxy and (daemon["own"] or (not one.serves_others and not self.endpoints.ports.isdisjoint(daemon["ports"])))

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
        return list(dict.fromkeys(f"{address}:{port}" for address, port in places if port != self.endpoints.new.port or own not in ("*", address)))

    @property
    def lacking(self) -> list[Host]:
        """The proxies on which one of our daemons is still to be set up."""
        needed = (HAPROXY, KEEPALIVED) if self.vip else (HAPROXY,)
        return [host for host in self.situation.proxies if not all(any(one["own"] for one in use(host)["daemons"][name]) for name in needed)]
