# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the virtual IP of the other IP family."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation

SUBJECT = "cluster_endpoint_second_address"
UNUSED = "write an unused address of the same network"


def _is_on_segment(proxy: Host, second: Address, situation: Situation) -> bool:
    carrier = situation.carrier(proxy)
    return carrier is None or any(name == carrier[0] and second in network and address != second for name, address, network in proxy.networks())


def _users(second: Address, situation: Situation) -> Iterator[str]:
    """Who has the address, besides our keepalived, which adds it without a network."""
    holders = [(host, network) for host in situation.hosts.values() for _name, address, network in host.networks() if address == second]
    yield from (host.host for host, network in holders if network.num_addresses > 1 or not situation.is_proxy(host))
    found = [host.found for host in situation.hosts.values() if host.found]
    if any(route["gateway"] == str(second) for node in found for route in node["routes"]):
        yield "a gateway"
    elif not holders and all(proxy.found for proxy in situation.proxies):
        yield from (f"the machine with the hardware address {node['second_taken_by']}" for node in found if node.get("second_taken_by"))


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
