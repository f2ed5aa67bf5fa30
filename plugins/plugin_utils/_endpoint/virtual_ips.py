# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks that the virtual IPs are unused, and that the second one fits the first."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_checks import check_virtual_ip
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

SUBJECT = "cluster_endpoint_second_address"
UNUSED = "write an unused address of the same network"


def _is_on_segment(proxy: Host, second: Address, situation: Situation) -> bool:
    carrier = situation.carrier(proxy)
    return carrier is None or any(name == carrier[0] and second in network and address != second for name, address, network in proxy.networks())


def _users(second: Address, situation: Situation, neighbour: Callable[[Node], str | None] = lambda node: node.get("second_taken_by")) -> Iterator[str]:
    """Who has the address, besides our keepalived, which adds it without a network."""
    holders = [(host, network) for host in situation.hosts.values() for _name, address, network in host.networks() if address == second]
    yield from (host.host for host, network in holders if network.num_addresses > 1 or not situation.is_proxy(host))
    found = [host.found for host in situation.hosts.values() if host.found]
    if any(route["gateway"] == str(second) for node in found for route in node["routes"]):
        yield "a gateway"
    elif not holders and all(proxy.found for proxy in situation.proxies):
        yield from (f"the machine with the hardware address {neighbour(node)}" for node in found if neighbour(node))


def check_unused_address(situation: Situation) -> Iterator[Problem]:
    """Whether somebody has the virtual IP that is to be taken; once the members of a cluster know it, it is that one's."""
    vip, proxies = situation.endpoint_address, situation.proxies
    if not situation.endpoint_type.floating or vip is None or any(proxy.found is None for proxy in proxies):
        return
    known = [host.found["resolved"]["hosts_file"] for host in situation.nodes if host.found and host.state in MEMBER_STATES and host.found["resolved"]]
    if not situation.course.initialise and all(str(vip) in addresses or not addresses for addresses in known):
        return
    # What no proxy can carry is not asked for further.
    if any(check_virtual_ip(situation)):
        return
    subject, write = "cluster_endpoint_address", UNUSED
    found = {host.host: host.found for host in situation.hosts.values() if host.found}
    behind = [name for name, node in found.items() if any(route["gateway"] == str(vip) for route in node["routes"])]
    holders = [proxy for proxy in proxies if any(vip == address for _name, address, _network in proxy.networks())]
    # A run that was cut short has left it where our HAProxy is.
    foreign = [proxy.host for proxy in holders if not any(listener["process"] == "haproxy" for listener in found[proxy.host]["listening"])]
    neighbour = next(((node["taken_by"], name) for name, node in found.items() if node["taken_by"]), None)
    if behind:
        yield Problem(subject, f"{vip} is the gateway of {listed(behind)}", write)
    elif foreign:
        yield Problem(subject, f"{vip} is on an interface of {listed(foreign)} already, where no HAProxy runs", f"remove it there, or {write}")
    elif neighbour and not holders:
        yield Problem(subject, f"{vip} is in use: a machine outside the inventory, {neighbour[0]}, answered {neighbour[1]} for it", write)


def check_second_address(situation: Situation) -> Iterator[Problem]:
    first, second = situation.endpoint_address, as_address(situation.inputs.endpoint_second_address)
    if second is None:
        return
    if not situation.endpoint_type.floating:
        yield Problem(
            SUBJECT, f"is set, and {situation.inputs.endpoint_type} has no virtual IP", "delete it; cluster_extra_sans adds an address to the certificates"
        )
    elif first is not None and first.version == second.version:
        yield Problem(SUBJECT, f"{second} is IPv{second.version}, as cluster_endpoint_address is", "write an address of the other IP family, or delete it")
    elif users := listed(_users(second, situation)):
        yield Problem(SUBJECT, f"{second} is in use by {users}", UNUSED)
    elif outside := listed(proxy.host for proxy in situation.proxies if not _is_on_segment(proxy, second, situation)):
        yield Problem(SUBJECT, f"{second} is in no network of the interface that has {first} on {outside}", "write an unused address of such a network")
