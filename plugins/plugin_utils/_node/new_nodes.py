# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the plan says about the addresses and roles of nodes that are about to join."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.address_choice import DEFAULT_ROUTE, is_private
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

ADDRESSES_PER_LINE = 3


def _new(situation: Situation) -> list[Host]:
    return [host for host in situation.nodes if situation.course.steps[host.host] in ("init", "join", "rejoin")]


def _others(host: Host) -> str:
    addresses = dict.fromkeys(other.address for other in host.other_addresses)
    return listed(f"{address} ({', '.join(other.source for other in host.other_addresses if other.address == address)})" for address in addresses)


def check_ambiguous_addresses(situation: Situation) -> Iterator[Problem]:
    for host in _new(situation):
        if host.address_is_ambiguous:
            lines = dict.fromkeys(f"`cluster_node_address: {address}`" for address in (*(other.address for other in host.other_addresses), host.address))
            yield Problem(
                f"cluster_node_address of {host.host}",
                f"is not set, and the default route uses {host.address}, while the inventory points to {_others(host)}",
                f"write {' or '.join(lines)} for this host; a node's address cannot be changed later",
            )


def warn_of_addresses(situation: Situation) -> Iterator[str]:
    """Nodes that get a public address although the inventory points to another, as in a cluster whose members have public ones."""
    for host in _new(situation):
        if host.address and host.other_addresses and host.address_source == DEFAULT_ROUTE and not is_private(host.address):
            yield f"{host.host}: gets the public address {host.address}, not {_others(host)}. Set cluster_node_address before it joins to choose another."


def summary_rows(situation: Situation) -> Iterator[tuple[list[str], str]]:
    """Rows of the printed plan."""
    new = _new(situation)
    yield [host.host for host in new if host.also_worker], "also in workers: no control-plane taint"
    for source, hosts in grouped(new, lambda host: host.address_source).items():
        for start in range(0, len(hosts), ADDRESSES_PER_LINE):
            addresses = ", ".join(f"{host} {situation.hosts[host].address}" for host in hosts[start : start + ADDRESSES_PER_LINE])
            yield ["addresses"], f"{addresses} ({source})"
