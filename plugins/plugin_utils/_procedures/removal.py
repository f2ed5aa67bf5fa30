# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that leave a cluster: whether etcd keeps its quorum without them, and what is left to do for a person."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.maintenance_gate import majority
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES, url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd_topology import tolerated_failures
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host, is_place_of, peer_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import REMOVE_NODE, RESET, SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.api_server_files import AUDIT_LOGS

CLEAN_LATER = "To clean it later, put it into the inventory, and run this again"


class PlannedLeaving(TypedDict):
    """A node that leaves: whether its machine does not answer, and has to be dead; where it would answer; and by which address etcd and the cluster know it,
    empty where another machine has that address by now."""

    dead: bool
    addresses: list[str]
    address: str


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
    walk = [*situation.order["control_planes"], *situation.order["workers"]]
    return sorted(situation.leaving, key=lambda host: walk.index(host.host))


def known_members(situation: Situation) -> Sequence[Member]:
    """The members of etcd, where the cluster tells of them."""
    return situation.request.cluster["etcd_members"] if situation.request.cluster else []


def planned(host: Host, situation: Situation) -> PlannedLeaving:
    """What the tasks are told of a node that leaves."""
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    taken = {str(other.address) for other in situation.hosts.values()}
    known = [address for node in nodes if node["name"] == host.name for address in node["addresses"]]
    addresses = [address for address in dict.fromkeys([*([str(host.address)] if host.address else []), *known]) if address not in taken]
    return PlannedLeaving(dead=host.found is None, addresses=addresses, address=(addresses or [""])[0])


def is_in_service(host: Host, situation: Situation) -> bool:
    """Tell whether a node that leaves is one that the cluster has, with pods to be moved away."""
    nodes = situation.request.cluster["nodes"] if situation.request.cluster else []
    return host.state in MEMBER_STATES and any(node["name"] == host.name for node in nodes)


def changes_endpoint(situation: Situation) -> bool:
    """Tell whether those that stay serve the endpoint otherwise: without an API server behind it, or without a peer that may have its address."""
    proxies = situation.endpoint_type.proxies(situation.inventory) if situation.endpoint_type.floating else ()
    # Of one that a killed run has taken out to its end, nobody knows any more what it was.
    forgotten = len(situation.request.removed) > len(situation.leaving)
    return forgotten or any(host.control_plane or host.host in proxies for host in situation.leaving)


def note(host: Host) -> str:
    """What sets a node that leaves apart."""
    if host.found is None:
        return "is dead"
    if not host.node:
        return "is only a proxy"
    return {"clean": "nothing of the cluster is on it any more", "half_joined": "has joined by half"}.get(host.state or "", "")


def summary(situation: Situation) -> list[str]:
    """What becomes of etcd, as it is said before anything changes."""
    after = list(rests(known_members(situation), in_order(situation)))[-1:]
    tolerated = {rest.voters: tolerated_failures(rest.voters) for rest in after}
    return [
        f"Plan: without {', '.join(rest.without)}, etcd has {rest.voters - len(rest.sick)} healthy of {rest.voters} voters, and tolerates "
        f"{tolerated[rest.voters] or 'no'} failure{'s' if tolerated[rest.voters] > 1 else ''}."
        for rest in after
    ]


def closing(situation: Situation) -> list[str]:
    """What is said at the end of a run that took nodes out of their cluster, or the cluster off its machines."""
    inputs, procedure = situation.inputs, situation.request.procedure
    if procedure not in (REMOVE_NODE, RESET):
        return []
    programs = [] if situation.said("remove_packages") else ["containerd with its images", "the programs of Kubernetes"]
    audited = inputs.audit_log and (procedure is RESET or any(host.control_plane for host in situation.leaving))
    logs = f"logs in /var/log/pods{f' and {AUDIT_LOGS}' if audited else ''}"
    kept = ", ".join([*programs, logs, "snapshots of etcd"])
    if procedure is RESET:
        left = [host.host for host in situation.hosts.values() if not host.in_run]
        rows = [
            (["kept"], kept),
            (["build it anew by"], f"ansible-playbook {SITE.playbook}"),
            (["keep switched off"] if left else [], f"{', '.join(left)}, which this run excluded. To clean it later, run this again with --limit"),
            (["of no use any more"] if inputs.fetch_kubeconfig_to else [], inputs.fetch_kubeconfig_to),
        ]
        return [f"Done: the cluster {inputs.name} is off {_listed(host for host in situation.hosts.values() if host.in_run)}.", *aligned(rows)]
    leaving = in_order(situation)
    if not leaving:
        # The run that was killed has said nothing, and nobody knows any more what the node was.
        names = ", ".join(situation.request.removed)
        rows = [
            (["delete from the load balancer"] if situation.endpoint_type.balanced else [], f"{names}, if it was a control plane"),
            (["keep switched off"], f"{names}, if it was dead. {CLEAN_LATER}"),
        ]
        return [f"Done: {names} had left the cluster {inputs.name} already.", *aligned(rows)]
    described = [host for host in leaving if any(host.host in group for group in situation.inventory)]
    them = "it" if len(described) == 1 else "them"
    dead = [host for host in leaving if host.found is None]
    cleaned = [host for host in leaving if host.found and host.node]
    backends = [f"{url_host(str(host.address))}:{ports.API_SERVER}" for host in leaving if host.control_plane and situation.endpoint_type.balanced]
    # Their next run closes them.
    open_to = [host.host for host in situation.hosts.values() if not host.in_run and inputs.firewall != "none"]
    said = [
        ("delete from the inventory", described, f"{_listed(described)}, or the next `ansible-playbook {SITE.playbook}` lets {them} join again"),
        ("delete from the load balancer", backends, ", ".join(backends)),
        ("close the firewalls", open_to, f"of {', '.join(open_to)}, which this run excluded, by `ansible-playbook {SITE.playbook}`"),
        (f"kept on {_listed(cleaned)}", cleaned, kept),
        ("keep switched off", dead, f"{_listed(dead)}, which was not cleaned. {CLEAN_LATER}"),
    ]
    return [f"Done: {_listed(leaving)} left the cluster {inputs.name}.", *aligned(([label], text) for label, concerned, text in said if concerned)]


def _listed(hosts: Iterable[Host]) -> str:
    return ", ".join(host.host for host in hosts)


def remove_command(names: Iterable[str]) -> str:
    """What a person types to take nodes out of the cluster."""
    return f"ansible-playbook {REMOVE_NODE.playbook} -e remove={','.join(names)}"


def dead_members(situation: Situation) -> list[str]:
    """The members of etcd that do not answer, and of which no host of the inventory has the machine or takes the place: by the names to remove them by."""
    answering = [host for host in situation.nodes if host.host in situation.course.joining or host.state not in (None, "clean")]
    return [
        member["name"] or peer_addresses(member)[0]
        for member in known_members(situation)
        if not member["healthy"] and not any(is_place_of(member, host) for host in answering)
    ]
