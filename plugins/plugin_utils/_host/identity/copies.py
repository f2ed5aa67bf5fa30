# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which machine a Node or an etcd member is. Its name in a machine's files is no proof: a cloned machine has it too."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import cluster_state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import former_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import NO_ETCD, members_of, name_in_files, node_name, peer_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request


class Records:
    """The Nodes and etcd members by name."""

    def __init__(self, request: Request) -> None:
        self._nodes = {node["name"]: node for node in request.cluster["nodes"]} if request.cluster else {}
        self._members = {member["name"]: member for member in members_of(request)}
        # A snapshot does not tell what runs now.
        self._are_current = request.restoration is None

    def __contains__(self, name: str) -> bool:
        return name in self._nodes or name in self._members

    def addresses(self, name: str) -> list[str]:
        node, member = self._nodes.get(name), self._members.get(name)
        return list(dict.fromkeys([*(node["addresses"] if node else ()), *(peer_addresses(member) if member else ())]))

    def is_at(self, name: str, found: Node) -> bool:
        """Whether a machine has an address of that name, or a repair is moving it from there. Without a record, its own files give the address."""
        known = self.addresses(name) or former_addresses.in_files(found)
        return not {*former_addresses.on_interfaces(found), *former_addresses.moved_from(found)}.isdisjoint(known)

    def _ready(self, name: str) -> cluster_state.Node | None:
        node = self._nodes.get(name)
        return node if node and node["ready"] and self._are_current else None

    def _has_healthy_member(self, name: str) -> bool:
        return self._are_current and name in self._members and self._members[name]["healthy"]

    def may_run_elsewhere(self, name: str, found: Node) -> bool:
        """Whether it runs, at no address of this machine. A kubelet stays Ready when its own machine gets another address."""
        return bool(self._ready(name) or self._has_healthy_member(name)) and bool(self.addresses(name)) and not self.is_at(name, found)

    def runs_elsewhere(self, name: str, found: Node) -> bool:
        """Whether that is certain. Clones may share their IDs, so only a difference counts."""
        node = self._ready(name)
        ids = [(reported, found["condition"].get(kind)) for kind, reported in node.get("machine", {}).items()] if node else []
        differs = any(reported and own and reported != own for reported, own in ids)
        return self.may_run_elsewhere(name, found) and (differs or self._has_healthy_member(name))


def _copies(request: Request) -> Iterator[tuple[str, str]]:
    records, hosts = Records(request), request.hosts
    names = {host: node_name(host, request.found.get(host), request.cluster) for host in hosts}
    # Named so by the inventory or by the cluster, or at the address.
    entitled = {host for host, name in names.items() if host == name or host not in request.found or records.is_at(name, request.found[host])}
    taken = {names[host] for host in entitled}
    for host in hosts:
        found = request.found.get(host)
        if found and host not in entitled and name_in_files(found) and (names[host] in taken or records.runs_elsewhere(names[host], found)):
            yield host, names[host]


def copies(request: Request) -> dict[str, str]:
    """The hosts whose files have the name of another machine's Node or etcd member, each with that name."""
    return dict(_copies(request))


def _disowned(host: str, found: Node, original: str) -> Node:
    of_nobody = {
        "state": "clean" if found["state"] == "clean" else "half_joined",
        "node_name": None,
        "node_ip": None,
        "etcd": {**found.get("etcd", NO_ETCD), "name": None, "address": None},
        "hostname": host if found["hostname"] == original else found["hostname"],
        # It was asked at the original's address.
        "api_ready": False,
        "damage": {},
    }
    return cast(Node, {**found, **of_nobody})


def without_copied_names(request: Request, originals: dict[str, str]) -> Request:
    """The request in which each copy is a machine that has files of the cluster, and is no member of it."""
    return replace(request, found={host: _disowned(host, found, originals[host]) if host in originals else found for host, found in request.found.items()})
