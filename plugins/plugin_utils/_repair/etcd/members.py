# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the hosts say about their members, and which of them are the cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcdutl import BUMP
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.database import Listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts


@dataclass(frozen=True)
class Seen:
    """What the reader has returned on a host."""

    host: str
    peer_url: str
    client_url: str
    data: str
    id: str
    cluster: str
    answers: bool
    quorum: bool
    quota: int
    torn: str | None
    logged: str | None
    unmounted: str | None
    unfinished: str
    members: Sequence[Listed] = ()
    removed: Sequence[str] = ()
    alarms: Mapping[str, Sequence[str]] = field(default_factory=dict)
    revision: int = 0
    size: int = 0
    empty: bool | None = None
    """Whether it has nothing that kubeadm creates; None unless it is an only member that an API server has used."""
    written: int | None = None
    """The time of its last write, in seconds since the epoch, if the data tells."""
    whole: bool = False
    """Whether the database is complete, whatever the state of the write-ahead log."""
    # Only a thorough reader returns the following.
    answering: Sequence[str] | None = None
    """The peer URLs at whose address a machine answers."""
    checksum: str | None = None
    largest: str = ""

    @property
    def damage(self) -> list[str]:
        return [text for text in (self.torn, self.logged and f"etcd's last log: {self.logged}") if text]

    @property
    def voters(self) -> list[Listed]:
        return [one for one in self.members if not one["learner"]]

    @property
    def never_had_peers(self) -> bool:
        """As kubeadm's first member after it has lost its data. The IDs do not tell: etcd derives them from its flags, so they are the old ones."""
        return len(self.members) == 1 and not self.removed and self.revision < BUMP and self.empty is not False

    def entry(self, other: Seen) -> Listed | None:
        """How this member lists the other one's host."""
        return next((one for one in self.members if one["peer_url"] == other.peer_url), None)


def seen_in(facts: Facts) -> list[Seen]:
    return [Seen(host, **read) for host, read in facts.damage("etcd").items() if facts.hosts[host].etcd and not read.get("absent")]


def quorums(seen: Sequence[Seen]) -> list[list[Seen]]:
    """The members that have a quorum, by cluster, the largest first. One that never had peers is not the cluster of several hosts."""
    clusters: dict[tuple[str, bool], list[Seen]] = {}
    for one in seen:
        if one.quorum and not (one.never_had_peers and len(seen) > 1):
            # --force-new-cluster keeps the ID.
            clusters.setdefault((one.cluster, len(one.voters) == 1), []).append(one)
    return sorted(clusters.values(), key=len, reverse=True)


def declared_gone(facts: Facts) -> list[str]:
    return facts.named("repair_gone")


def step(facts: Facts, host: str, options: Mapping[str, Any], serving: Sequence[Seen] = (), stale: bool = False) -> Step:
    """A remedy on one host, after which the API servers that waited for the `serving` members start. `stale`: a member has served other data."""
    dedicated = not facts.hosts[host].control_plane
    clients = [one.host for one in facts.hosts.values() if one.control_plane and one.in_run and facts.found.get(one.host, {}).get("state") == "control_plane"]
    if not (dedicated and stale):
        clients = [name for name in clients if not facts.found[name].get("api_ready") and any(dedicated or one.host == name for one in serving)]
    arguments = {"host": host, "options": dict(options), "clients": clients, "then": "restart" if dedicated and stale else "resume"}
    return Step("etcd.yml", list(dict.fromkeys([host, *clients])), arguments)


def cause(kind: str, hosts: Sequence[str], title: str, evidence: Sequence[str], remedy: str, rank: Rank = Rank.QUORUM, **more: Any) -> Cause:
    return Cause(f"etcd_{kind}", hosts, title, evidence, remedy, rank=rank, explains=ETCD_LINES, **more)
