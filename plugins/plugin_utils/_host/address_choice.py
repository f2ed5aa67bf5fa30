# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose which of a new node's addresses it uses in the cluster. The choice lasts: etcd's member list and the certificates contain it."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, Network

# Where an address comes from, as messages say it.
INPUT = "cluster_node_address"
DEFAULT_ROUTE = "the address of the default route"
RECORD = "the cluster's own record"
JOINED = "the address with which it joined"
MOVED = "its address in the network of its former one"
NODES = "the address in the nodes' network"
IP = "the variable ip"
ANSIBLE_HOST = "ansible_host"
NAME = "the name in the inventory"
VIP = "the address in the virtual IP's network"

# Not `is_private` of ipaddress, which includes the documentation ranges and excludes carrier-grade NAT.
_PRIVATE = tuple(map(ipaddress.ip_network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "198.18.0.0/15", "fc00::/7")))


class Candidate(NamedTuple):
    """An address, and what speaks for it."""

    address: Address
    source: str


class Choice(NamedTuple):
    """The address of a host, and the other ones that the inventory points to."""

    address: Address | None
    source: str
    others: tuple[Candidate, ...] = ()
    ambiguous: bool = False
    """Whether the user has to decide; `address` then only serves the remaining checks."""


class Machine(NamedTuple):
    """What is known of a host's addresses."""

    networks: Mapping[Address, Network]
    """Its usable addresses, each with its network."""
    default: Address | None
    named: Sequence[Candidate]
    """The addresses that the inventory has for it, whether or not they are on its interfaces."""


def is_private(address: Address) -> bool:
    return any(address in network for network in _PRIVATE)


def _in_network_of(machine: Machine, others: Sequence[Address]) -> list[Address]:
    """The machine's addresses that share a network with one of `others`, the likeliest first."""
    preferred = [machine.default, *(candidate.address for candidate in machine.named)]
    family = [address for address in machine.networks if machine.default is None or address.version == machine.default.version]
    shared = [address for address in family if any(other in machine.networks[address] for other in others)]
    return sorted(shared, key=lambda address: preferred.index(address) if address in preferred else len(preferred))


def _hints(machine: Machine, vip: Address | None) -> dict[str, Address]:
    """The machine's own addresses that the inventory points to, by source. The pod network decides on the family, so no hint changes it."""
    own = [one for one in machine.named if one.address in machine.networks and (machine.default is None or one.address.version == machine.default.version)]
    # Of several addresses in the virtual IP's network, one that is named comes before that of the default route.
    beside_vip = _in_network_of(machine, [vip] if vip else [])
    likeliest = [*(one.address for one in own if one.address in beside_vip), *beside_vip]
    return {**{one.source: one.address for one in own}, **({VIP: likeliest[0]} if likeliest else {})}


def _decide(machine: Machine, default: Address, hints: Mapping[str, Address]) -> str | None:
    """The source that wins where some hint differs from the default route; None where that is ambiguous."""
    agreed = len(set(hints.values())) == 1
    if IP in hints:
        # Kubespray's name for this very address. Only a private network with both the default route and the virtual IP is as likely.
        return None if hints[IP] != default and hints.get(VIP) == default and is_private(default) else IP
    if is_private(default):
        # ansible_host alone may be on a management network, and the virtual IP alone on one for clients.
        return VIP if agreed and VIP in hints and len(hints) > 1 else DEFAULT_ROUTE
    # Connecting to the public address says nothing about the cluster's network.
    telling = {source: address for source, address in hints.items() if source == VIP or address != default}
    source, address = list(telling.items())[-1]
    # An address without a network around it may be that of a VPN.
    is_lan = is_private(address) and machine.networks[address].num_addresses > 1
    return source if len(set(telling.values())) == 1 and (is_lan or (agreed and VIP in hints)) else None


def choose(machine: Machine, vip: Address | None, members: Sequence[Address] = (), members_on_default_route: bool = False) -> Choice:
    """Choose the address of a node that is not in the cluster yet; `members` are the addresses of those that are."""
    default, hints = machine.default, _hints(machine, vip)

    def choice(address: Address, source: str, ambiguous: bool = False) -> Choice:
        others = tuple(Candidate(other, hint) for hint, other in hints.items() if other != address)
        return Choice(address, DEFAULT_ROUTE if address == default else source, others, ambiguous)

    beside_members = _in_network_of(machine, members)
    if beside_members:
        return choice(beside_members[0], NODES)
    if default is None:
        return next((choice(address, source) for source, address in hints.items() if source != VIP), Choice(None, ""))
    like_members = members_on_default_route and {is_private(member) for member in members if member.version == default.version} == {is_private(default)}
    if like_members or set(hints.values()) <= {default}:
        return choice(default, DEFAULT_ROUTE)
    source = _decide(machine, default, hints)
    return choice(hints.get(source, default), source) if source else choice(default, DEFAULT_ROUTE, ambiguous=True)


def choose_successor(machine: Machine, gone: Address) -> Choice:
    """Choose the address of a member that has lost its own. Only the source MOVED is certain: in another network, an interface may just be down."""
    beside = [address for address, network in machine.networks.items() if gone in network]
    named = {one.address for one in machine.named}
    likeliest = [address for address in beside if address in named] or beside
    if len(likeliest) == 1 and gone not in named:
        return Choice(likeliest[0], MOVED)
    return Choice(machine.default, DEFAULT_ROUTE)


def choose_for_proxy(machine: Machine, nodes: Sequence[Address]) -> Choice:
    """Choose the address of a proxy that is no node: the one from which it reaches `nodes`."""
    address = next(iter(_in_network_of(machine, nodes)), machine.default)
    return Choice(address, DEFAULT_ROUTE if address == machine.default else NODES)
