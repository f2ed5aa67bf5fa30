# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that leave the cluster, and members of etcd that have to."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, is_place_of, members_of, peer_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class PlannedLeaving(TypedDict):
    """A node that leaves: whether its machine does not answer, and has to be dead; where it would answer; and by which address etcd and the cluster know it,
    empty where another machine has that address by now."""

    dead: bool
    addresses: list[str]
    address: str
    audit_log: NotRequired[str]
    """On a control plane, the file that the owner's own flag names."""


def known_members(situation: Situation) -> Sequence[Member]:
    """The members of etcd, where the cluster tells of them."""
    return members_of(situation.request)


def is_in_service(host: Host, situation: Situation) -> bool:
    """Tell whether a node that leaves is one that the cluster has, with pods to be moved away."""
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    return host.state in MEMBER_STATES and any(node["name"] == host.name for node in nodes)


def lost_members(situation: Situation) -> list[str]:
    """The hosts whose Node or etcd member is down, and whose machine does not answer or is a new one. A worker outside the run was not asked."""
    request = situation.request
    down = [node["name"] for node in request.cluster["nodes"] if not node["ready"]] if request.cluster and not request.restoration else []
    down += [member["name"] for member in known_members(situation) if not member["healthy"]]
    # A rolling procedure has left new machines out of its situation.
    new = [host for host, found in request.found.items() if found["state"] == "clean" and host in down]
    silent = [host.host for host in situation.with_kubelet if host.found is None and host.name in down and (host.in_run or host.host in request.silent)]
    return [*silent, *new]


def dead_members(situation: Situation) -> list[str]:
    """The members of etcd that do not answer, and of which no host of the inventory has the machine or takes the place: by the names to remove them by."""
    answering = [host for host in situation.nodes if host.host in situation.course.joining or host.state not in (None, "clean")]
    answering += [host for host in situation.etcd_members if host.etcd_only and (host.in_service or (host.in_run and host.found))]
    return [
        member["name"] or peer_addresses(member)[0]
        for member in known_members(situation)
        if not member["healthy"] and not any(is_place_of(member, host) for host in answering)
    ]
