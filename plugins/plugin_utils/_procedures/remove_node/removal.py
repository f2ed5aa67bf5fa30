# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that leave a cluster: whether etcd keeps its quorum without them, and what is left to do for a person."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import PurePosixPath
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import PlannedLeaving
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, is_place_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class Rest(NamedTuple):
    """What is left of etcd once some nodes are out of it."""

    without: list[str]
    voters: int
    sick: list[str]
    """Those of the voters that are not healthy."""

    @property
    def has_quorum(self) -> bool:
        """Whether the healthy ones are a majority."""
        return self.voters - len(self.sick) >= majority(self.voters)


def rests(members: Sequence[Member], leaving: Iterable[Host]) -> Iterator[Rest]:
    """What is left of etcd after each of the nodes that leave it, in their order."""
    left, without = list(members), list[str]()
    for host in leaving:
        # One that never started has no name, and another machine may have a dead one's address.
        own = [member for member in left if (member["name"] == host.name if member["name"] else is_place_of(member, host))]
        if own:
            left, without = [member for member in left if member not in own], [*without, host.name]
            voters = [member for member in left if not member["learner"]]
            yield Rest(without, len(voters), [member["name"] for member in voters if not member["healthy"]])


def in_order(situation: Situation) -> list[Host]:
    """The nodes that leave, in the order in which they do."""
    walk = all_hosts(situation.order)
    return sorted(situation.leaving, key=lambda host: walk.index(host.host))


def _audit_log(api_server: Mapping[str, Any]) -> str:
    """Where the host has the file of the flag."""
    logs = [PurePosixPath(flag["value"]) for flag in api_server.get("extraArgs", ()) if flag["name"] == "audit-log-path"]
    volumes = sorted(api_server.get("extraVolumes", ()), key=lambda volume: -len(volume["mountPath"]))
    found = (one["hostPath"] / log.relative_to(one["mountPath"]) for log in logs for one in volumes if log.is_relative_to(one["mountPath"]))
    return str(next(found, ""))


def planned(host: Host, situation: Situation) -> PlannedLeaving:
    """What the tasks are told of a node that leaves."""
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    taken = {str(other.address) for other in situation.hosts.values()}
    known = [address for node in nodes if node["name"] == host.name for address in node["addresses"]]
    addresses = [address for address in dict.fromkeys([*([str(host.address)] if host.address else []), *known]) if address not in taken]
    leaving = PlannedLeaving(dead=host.found is None, addresses=addresses, address=(addresses or [""])[0])
    if host.control_plane and (log := _audit_log(situation.inputs.kubeadm_config.get("apiServer") or {})):
        leaving["audit_log"] = log
    return leaving


def changes_endpoint(situation: Situation) -> bool:
    """Tell whether those that stay serve the endpoint otherwise: without an API server behind it, or without a peer that may have its address."""
    if situation.with_old_endpoint:
        # The inventory does not describe the old port, which clients still use.
        return False
    proxies = situation.endpoint_type.proxies(situation.inventory) if situation.endpoint_type.floating else ()
    # Of one that a killed run has taken out to its end, nobody knows any more what it was.
    forgotten = len(situation.request.removed) > len(situation.leaving)
    return forgotten or any(host.control_plane or host.host in proxies for host in situation.leaving)


def part_of_plan(situation: Situation) -> dict[str, Any]:
    return {
        "leaving": {host.host: planned(host, situation) for host in situation.leaving},
        "endpoint_changes": changes_endpoint(situation),
        # As for the proxies: new rules would close an old endpoint's port.
        "firewall_changes": situation.inputs.firewall != "none" and not situation.with_old_endpoint,
    }
