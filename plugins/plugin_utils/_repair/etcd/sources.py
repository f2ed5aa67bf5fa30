# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All copies of etcd's data that are left, and which is the newest: members, snapshots on hosts, archives on the controller, uploaded archives."""

from __future__ import annotations

import contextlib
import json
import shlex
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from functools import cmp_to_key
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import taken_at
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads.names import archives, short_hash
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import description_of, matches_sums
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import duration, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.members import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

MEMBER, DATABASE, SNAPSHOT, ARCHIVE, UPLOAD = "member", "database", "snapshot", "archive", "uploaded archive"
DAMAGED, FOREIGN, EMPTY = "is damaged", "belongs to another cluster", "was taken after etcd had lost its data"
# Seconds by which two times may differ because of clocks and the interval between renewals of a Lease.
TOLERANCE = 30


@dataclass(frozen=True)
class Source:
    """A copy of the data."""

    kind: str
    path: str
    host: str = ""
    """Empty for an archive."""
    revision: int | None = None
    written: float | None = None
    """The time of its last write, in seconds since the epoch."""
    members: frozenset[str] = frozenset()
    """The IDs of present and removed members."""
    problem: str = ""
    """Why it cannot be used."""
    encrypted: bool = False

    @property
    def place(self) -> str:
        """The value of -e restore."""
        return f"{self.host}:{self.path}" if self.host else self.path

    @property
    def name(self) -> str:
        return f"the member on {self.host}" if self.kind == MEMBER else f"the {self.kind} {self.place}"


def _lead(one: Source, other: Source) -> float | None:
    """Positive if the first is newer, negative if the other is, and None if that is unknown.

    Revisions are exact, but only within one etcd cluster: a restore or a repair raises them, and a restore by hand lowers them.

    One common ID does not prove such a cluster, since etcd derives that of the first member from its address.
    """
    is_same_etcd = len(one.members & other.members) > 1
    apart = None if one.written is None or other.written is None else one.written - other.written
    if one.revision is not None and other.revision is not None and (is_same_etcd or apart is None or abs(apart) <= TOLERANCE):
        return one.revision - other.revision
    return None if apart is None or abs(apart) <= TOLERANCE else apart


def is_newer(one: Source, other: Source) -> bool:
    return (_lead(one, other) or 0) > 0


def newer_than(own: Source, sources: Sequence[Source]) -> Source | None:
    """The first usable source that is newer than this one, or newer than another that is."""
    newer = [one for one in sources if not one.problem and is_newer(one, own)]
    return newest(one for one in sources if one != own and (one in newer or any(is_newer(one, other) for other in newer)))


def uncompared(own: Source, sources: Sequence[Source]) -> Source | None:
    """The first usable source that may be newer or older than this one. Two backups of about the same time count as equal."""
    return newest(one for one in sources if one != own and _lead(one, own) is None and {one.kind, own.kind} & {MEMBER, DATABASE})


def newest_first(sources: Iterable[Source]) -> list[Source]:
    """Those with the same data, and those that cannot be compared, keep their order."""

    def compare(left_one: Source, right_one: Source) -> int:
        return is_newer(right_one, left_one) - is_newer(left_one, right_one)

    return sorted(sources, key=cmp_to_key(compare))


def of_member(one: Seen, kind: str = MEMBER) -> Source:
    ids = frozenset([*(listed_one["id"] for listed_one in one.members), *one.removed])
    return Source(kind, f"{one.data}/member/snap/db", one.host, one.revision, one.written, ids)


def _foreign(cas: Collection[str], ours: Collection[str]) -> str:
    """Only if both are known. The name of an uploaded archive has only the beginning of a hash."""
    return FOREIGN if cas and ours and not set(map(short_hash, cas)) & set(map(short_hash, ours)) else ""


def _snapshots(facts: Facts, cas: Collection[str], members: Sequence[Source]) -> Iterator[Source]:
    for host, read in facts.damage("snapshots").items():
        for file in read["files"]:
            ids = frozenset(file["members"])
            is_ours = any(len(ids & one.members) > 1 for one in members)
            problem = DAMAGED if file["damaged"] else EMPTY if file["empty"] else "" if is_ours else _foreign(file["cas"], cas)
            yield Source(SNAPSHOT, file["path"], host, file["revision"] or None, file["written"], ids, problem)


def _archives(facts: Facts, cas: Collection[str]) -> Iterator[Source]:
    directory, name = facts.inputs.get("snapshot_directory"), facts.inputs.get("name")
    for path in sorted(Path(directory).glob("*.tar")) if directory else ():
        one = description_of(path)
        with contextlib.suppress(OSError, KeyError, ValueError):
            if one is None and path.name.rpartition("-")[0] == name:
                yield Source(ARCHIVE, str(path), written=path.stat().st_mtime, problem=DAMAGED)
            elif one and one["cluster"] == name:
                problem, written = _foreign([one["ca_hash"]], cas), taken_at(one).timestamp()
                yield Source(ARCHIVE, str(path), revision=one["revision"] or None, written=written, problem=problem, encrypted=one["encrypted"])


def _uploads(facts: Facts, cas: Collection[str]) -> Iterator[Source]:
    """Each control plane records the last upload, whichever of them has made it."""
    for url in sorted({found.get("uploads", {}).get("url") or "" for found in facts.found.values()}):
        for one in archives([url.rpartition("/")[2]]):
            yield Source(UPLOAD, url, written=one.taken.timestamp(), problem=_foreign([one.ca], cas))


def cluster_cas(facts: Facts) -> set[str]:
    """The hashes of the CAs that the hosts have or have had."""
    cas = {pin for read in facts.damage("snapshots").values() for pin in read["cas"]}
    return cas | {found["ca_hash"] for found in facts.found.values() if found.get("ca_hash")}


def newest_archive(facts: Facts) -> Source | None:
    """The newest intact archive on the controller that is known to be of this cluster."""
    cas = cluster_cas(facts)
    return next((one for one in newest_first(_archives(facts, cas)) if cas and not one.problem and matches_sums(Path(one.path))), None)


def left(facts: Facts, members: Sequence[Source] = (), verify: bool = True) -> list[Source]:
    """These members and the backups, the newest first. Of the usable backups, only the newest of each kind and host; of the others, those newer than all."""
    cas = cluster_cas(facts)
    found: list[Source] = []
    for one in newest_first([*members, *_snapshots(facts, cas, members), *_archives(facts, cas), *_uploads(facts, cas)]):
        usable = [(other.kind, other.host) for other in found if not other.problem]
        if (one.kind, one.host) in usable:
            continue
        is_damaged = verify and one.kind == ARCHIVE and not one.problem and not matches_sums(Path(one.path))
        if not (usable and (one.problem or is_damaged)):
            found.append(replace(one, problem=DAMAGED) if is_damaged else one)
    return found


def newest(sources: Iterable[Source]) -> Source | None:
    return next((one for one in sources if not one.problem), None)


def age(one: Source, now: datetime) -> str:
    """How far its data goes, such as `revision 1153, 2026-11-28 17:00:00 UTC (43 minutes ago)`."""
    when = "of unknown age"
    if one.written is not None:
        seconds = now.timestamp() - one.written
        ago = f"{duration(seconds)} ago" if seconds > -TOLERANCE else "in the future: check the clocks"
        when = f"{datetime.fromtimestamp(one.written, timezone.utc):%Y-%m-%d %H:%M:%S} UTC ({ago})"
    return when if one.revision is None else f"revision {one.revision}, {when}"


def evidence(facts: Facts, sources: Sequence[Source], seen: Sequence[Seen]) -> list[str]:
    """A line for each source but the members, and for what could not be compared."""
    ids, lines = {one.id for one in seen if one.id}, []
    for one in (one for one in sources if one.kind != MEMBER):
        earlier = "; it is from before a restore or a repair" if ids and one.members and not ids & one.members else ""
        lines.append(f"{one.name} {one.problem}" if one.problem else f"{one.name} has data up to {age(one, facts.now)}{earlier}")
    if (first := newest(sources)) and (rival := uncompared(first, sources)) and first.kind in (MEMBER, DATABASE):
        lines.append(f"{rival.name} could not be compared with {first.name}: either may be newer")
    if all(one.kind in (MEMBER, DATABASE) for one in sources):
        lines.append("no snapshot or archive was found")
    if (destination := facts.inputs.get("snapshot_destination")) and any(facts.hosts[host].control_plane for host in facts.silent):
        lines.append(f"{destination} was not searched, and may have newer archives; -e restore=newest restores the newest of them")
    elif destination and not any(one.kind == UPLOAD for one in sources):
        lines.append(f"no host has a record of an upload, but {destination} may have archives; -e restore=newest restores the newest of them")
    return lines


def restore_command(facts: Facts, place: str) -> str:
    # Ansible splits NAME=VALUE at spaces.
    option = f"restore={place}" if shlex.quote(place) == place else shlex.quote(json.dumps({"restore": place}))
    over = f" -e restore_over={facts.inputs.get('name', 'CLUSTER_NAME')}" if any(found.get("api_ready") for found in facts.found.values()) else ""
    return f"ansible-playbook quorum.kubeadm.restore -e {option}{over}"


def restore_advice(facts: Facts, one: Source) -> str:
    """How to restore a source, with what has to be done first."""
    members = [host for host, machine in facts.hosts.items() if machine.etcd and host in facts.found]
    first, place = [], one.place
    if one.host and one.host not in members and members:
        place = f"{members[0]}:/root/{Path(one.path).name}"
        first.append(f"copy it to {place}")
    if silent := [host for host in facts.silent if facts.hosts[host].etcd or facts.hosts[host].control_plane]:
        first.append(f"replace {listed(silent)} or delete {verb(silent, 'it', 'them')} from the inventory")
    identity = " -e restore_identity=KEY_FILE" if one.kind == UPLOAD else ""
    needs = (
        ", where KEY_FILE is the file with your age secret key"
        if identity
        else " with the archive's vault password (--ask-vault-pass)"
        if one.encrypted
        else ""
    )
    return f"{''.join(f'{step}, ' for step in first)}{'then ' if first else ''}run `{restore_command(facts, place)}{identity}`{needs}"
