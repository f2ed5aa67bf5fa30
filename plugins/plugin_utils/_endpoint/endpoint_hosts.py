# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Endpoints that are a host's own address or name, as in many clusters that began with one control plane."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

IS_ENDPOINT = "is the endpoint"


def _own_addresses(host: Host) -> set[Address | None]:
    """Without the virtual IP of somebody's keepalived or kube-vip, which is a further address on its interface, or has no network."""
    by_interface: dict[tuple[str, int], list[Address]] = {}
    for interface, address, network in host.networks():
        if network.num_addresses > 1:
            by_interface.setdefault((interface, address.version), []).append(address)
    return {host.address, *host.known_addresses, *(addresses[0] for addresses in by_interface.values() if len(addresses) == 1)}


def _resolutions(situation: Situation) -> set[frozenset[Address]]:
    """What the endpoint means to the nodes that stay. One that only finds itself depends on no other host."""
    if not situation.endpoint_is_owners or as_address(situation.endpoint_host):
        return {frozenset(situation.balancer_addresses)}
    resolved = [(host, host.found["resolved"]["addresses"]) for host in situation.nodes if host.found and host.found["resolved"]]
    return {frozenset(filter(None, map(as_address, addresses))) for host, addresses in resolved if set(addresses) != {str(host.address)}}


def endpoint_hosts(situation: Situation) -> list[frozenset[str]]:
    """The sets of hosts without which some node has no endpoint. A set has several if the name has an address of each."""
    if not situation.endpoint_type.balanced:
        return []
    hosts = [*situation.hosts.values(), *situation.leaving]
    owners = {address: host.host for host in hosts for address in _own_addresses(host) if address and not address.is_loopback}
    found = {frozenset(owners[one] for one in addresses) for addresses in _resolutions(situation) if addresses and addresses <= owners.keys()}
    named = [host for host in hosts if situation.endpoint_host in (host.name, host.found["hostname"] if host.found else None)]
    return sorted(found, key=sorted) or [frozenset([host.host]) for host in named]


def floating_hosts(situation: Situation) -> list[Host]:
    """The hosts on which a program of the owner's can serve the endpoint's virtual IP; none if nothing shows who moves it."""
    if not situation.endpoint_type.balanced:
        return []
    hosts = [(host, host.found) for host in (*situation.hosts.values(), *situation.leaving) if host.found]
    addresses = {address for resolution in _resolutions(situation) for address in resolution}
    wanted = {situation.endpoint_host, *map(str, addresses)}
    holders = [host for host, _found in hosts if any(address in addresses - _own_addresses(host) for _name, address, _network in host.networks())]
    movers = [host for host, found in hosts if any(wanted.intersection(one["addresses"]) for one in found.get("address_movers", []))]
    # A configuration that could not be read names no address. It counts if the host that has the address has such a one.
    unknown = [host for host, found in hosts if any(not one["addresses"] for one in found.get("address_movers", []))]
    able = [*movers, *(host for host in unknown if host not in movers)] if movers or any(host in unknown for host in holders) else []
    # The address is of no use on a host without the API server or proxy behind it.
    listening = [host for host, found in hosts if host in able and any(one["port"] == situation.endpoint_port for one in found["listening"])]
    return listening if any(host in listening for host in holders) else able
