# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The causes in etcd: damaged members, alarms, and a lost quorum."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.space import QUOTA
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause, Rank
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd import quorum, sources
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.members import Seen, cause, declared_gone, quorums, seen_in, step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

FOREIGN = "the etcd member belongs to another cluster"
CORRUPT = "the etcd member's data is corrupt"


class Fault(NamedTuple):
    """Why a member is rebuilt."""

    title: str
    evidence: Sequence[str]


def _choose(facts: Facts, members: Sequence[Seen]) -> str:
    commands = (f"If it is {one.host}, run `{sources.restore_command(facts, sources.of_member(one).place)}`" for one in members)
    return ". ".join(["decide which host has the data to keep, or restore a snapshot (docs/operations/restore.md)", *commands])


def _fault(one: Seen, cluster: Sequence[Seen]) -> Fault | None:
    view, names = cluster[0], ", ".join(other.host for other in cluster)
    entry = view.entry(one)
    if one not in cluster:
        if one.never_had_peers and (entry is None or not entry["learner"]):
            return Fault(FOREIGN, [f"{quorum.STARTED_ANEW}, while the cluster runs on {names}", *one.damage])
        if not one.damage and (one.quorum or one.cluster not in ("", view.cluster)):
            return Fault(FOREIGN, [f"it is at revision {one.revision} of cluster {one.cluster}; cluster {view.cluster} on {names} is at {view.revision}"])
    # A learner that has never started has no data yet.
    if one.damage and (entry is None or entry["name"] or one.id):
        return Fault("the etcd member's data is damaged or gone", one.damage)
    if one.id in view.removed:
        return Fault("the etcd member was removed from its cluster", [f"its ID {one.id} is among the removed members on {names}"])
    return None


def _corrupt(cluster: Sequence[Seen], named: Sequence[str]) -> dict[str, Fault] | None:
    """None unless a majority has the same data. The alarm alone does not tell: a corrupt leader raises it for a follower."""
    common, count = Counter(one.checksum for one in cluster).most_common(1)[0]
    if any(one.checksum is None for one in cluster) or count <= len(cluster[0].voters) // 2:
        return None
    differing = {one.host: f"the hash of its keys is {one.checksum}, and the majority's is {common}" for one in cluster if one.checksum != common}
    return {host: Fault(CORRUPT, [f"etcd has raised the alarm CORRUPT for {', '.join(named)}", why]) for host, why in differing.items()}


def _rebuilds(facts: Facts, seen: Sequence[Seen], cluster: Sequence[Seen], faults: Mapping[str, Fault], disarm: bool) -> Iterator[Cause]:
    ids = {one.host: entry["id"] for one in seen if one.host in faults and (entry := cluster[0].entry(one))}
    voting, corrupt = {one.host for one in cluster}, {host for host, fault in faults.items() if fault.title == CORRUPT}
    # etcd takes one learner at a time, and a member that still votes is needed until the others are back.
    for one in sorted(seen, key=lambda one: (not one.unfinished, one.host in voting)):
        if one.unmounted or not (one.host in faults or one.unfinished):
            continue
        fault = faults.get(one.host) or Fault("the rebuild of the etcd member was interrupted", [f"{one.data}/quorum.kubeadm.unfinished exists"])
        peers = [other for other in cluster if other is not one and other.host not in corrupt]
        damaged = [number for host, number in ids.items() if host == one.host or host in corrupt or host not in voting]
        remaining = [voter for voter in cluster[0].voters if voter["id"] not in damaged and voter["peer_url"] != one.peer_url]
        if len(peers) <= len(remaining) // 2:
            then = "bring back the other members, without which it cannot be rebuilt" if remaining else quorum.RESTORE
            yield cause(
                "member",
                [one.host],
                *fault,
                f"do not restart it. Take a backup now with `ansible-playbook quorum.kubeadm.snapshot`, and then {then}",
                Rank.NODES,
            )
            continue
        options = {"remedy": "rebuild", "peers": [other.client_url for other in peers], "damaged": damaged, "disarm": disarm}
        restarts = "the kubelet and the control plane restart" if facts.hosts[one.host].control_plane else "the member restarts"
        # Whether API servers may have got wrong data from it. After an interruption, that is not known any more.
        stale = disarm or bool(one.unfinished) or (fault.title == FOREIGN and one.quorum)
        cost = f"{restarts} there, without a drain; the old data stays in {one.data}/before-repair-*"
        cost += "; the API servers restart" if stale and not facts.hosts[one.host].control_plane else ""
        yield cause(
            "member",
            [one.host],
            *fault,
            f"rebuild it from {', '.join(other.host for other in peers)}",
            Rank.QUORUM if stale else Rank.NODES,
            cost=cost + ("; data that was written only to the other cluster is lost" if fault.title == FOREIGN else ""),
            refuses=True,
            step=step(facts, one.host, options, () if "NOSPACE" in cluster[0].alarms else peers, stale),
        )


def _low_quotas(facts: Facts, cluster: Sequence[Seen]) -> Iterator[Cause]:
    """`reconfigure` cannot apply the inventory's quota while etcd refuses writes."""
    flags = ((facts.inputs.get("kubeadm_config", {}).get("etcd") or {}).get("local") or {}).get("extraArgs") or []
    wanted = next((int(one["value"]) for one in reversed(flags) if one.get("name") == QUOTA and str(one.get("value")).isdecimal()), 0)
    for one in (one for one in cluster if one.quota < wanted and "CORRUPT" not in one.alarms):
        yield cause(
            "low_quota",
            [one.host],
            "etcd is full, and has a lower quota than the inventory",
            [f"the member has {one.quota >> 20} MiB, and cluster_kubeadm_config has {wanted >> 20} MiB"],
            "restart it with the inventory's quota; afterwards, `ansible-playbook quorum.kubeadm.reconfigure` stores that in kubeadm-config",
            Rank.WRITES,
            cost="the members restart one at a time; reads fail meanwhile if the others have no quorum",
            step=step(facts, one.host, {"remedy": "raise_quota", "quota": wanted}),
        )


def _no_space(facts: Facts, cluster: Sequence[Seen]) -> Cause:
    fullest = max(cluster, key=lambda one: one.size / one.quota)
    evidence = [f"etcd has raised the alarm NOSPACE; the database on {fullest.host} has {fullest.size >> 20} of {fullest.quota >> 20} MiB"]
    return cause(
        "no_space",
        [],
        "etcd has reached its quota, and refuses writes",
        evidence + ([f"the largest resources, including their old revisions: {fullest.largest}"] if fullest.largest else []),
        "compact, defragment one member at a time, and clear the alarm",
        Rank.WRITES,
        cost="old revisions are discarded, but no object is deleted; each member pauses while it is defragmented",
        refuses=True,
        step=None if "CORRUPT" in cluster[0].alarms else step(facts, cluster[0].host, {"remedy": "make_room"}, cluster),
    )


def _is_contested(facts: Facts, seen: Sequence[Seen], cluster: Sequence[Seen]) -> bool:
    """Whether intact data outside the cluster may be the data that counts. Its members need no quorum for that: they may only be starting."""
    view = cluster[0]
    listed = {(view.cluster, one["id"]) for one in view.members}
    rivals = [one for one in seen if one not in cluster and not (one.damage or one.never_had_peers) and (one.quorum or (one.cluster, one.id) not in listed)]
    if any(one.revision > view.revision or sources.is_newer(sources.of_member(one), sources.of_member(view)) for one in rivals):
        return True
    silent = [host for host, machine in facts.hosts.items() if machine.etcd and host in facts.silent and host not in declared_gone(facts)]
    if len(cluster) > (len(seen) + len(silent)) // 2:
        return False
    return any(silent or one.quorum or sum(other.cluster == one.cluster for other in rivals) > len(one.voters) // 2 for one in rivals)


def _with_quorum(facts: Facts, seen: Sequence[Seen], cluster: Sequence[Seen]) -> Iterator[Cause]:
    view = cluster[0]
    faults = {one.host: fault for one in seen if not one.unmounted and (fault := _fault(one, cluster))}
    alarmed = view.alarms.get("CORRUPT", ())
    if alarmed:
        names = {one["id"]: one["name"] for one in view.members}
        named = [names.get(number) or ("the whole cluster" if number == "0" else f"the former member {number}") for number in alarmed]
        corrupt = _corrupt(cluster, named)
        known = [one for one in seen if one in cluster or one.host in faults or one.unfinished]
        unseen = sorted(voter["name"] for voter in view.voters if voter["id"] in alarmed and voter not in map(view.entry, known))
        title = "etcd has raised the alarm CORRUPT"
        evidence = [f"the alarm is for {', '.join(named)}", *(f"{one.host}: the hash of its keys is {one.checksum}" for one in cluster if one.checksum)]
        if corrupt is None or unseen:
            compared = not unseen and sum(bool(one.checksum) for one in cluster) == len(view.voters)
            later = f"when all members answer, {RUN_REPAIR}, which compares their data"
            remedy = f"no majority has the same data: {_choose(facts, cluster)}" if compared else later
            yield cause("corrupt", [], title, evidence, remedy, refuses=True)
            return
        faults.update(corrupt)
        if not faults:
            disarm = step(facts, view.host, {"remedy": "disarm"}, cluster)
            yield cause("corrupt", [], title, evidence, "clear the alarm, since all members have the same data", refuses=True, step=disarm)
    if "NOSPACE" in view.alarms:
        yield from _low_quotas(facts, cluster)
        yield _no_space(facts, cluster)
    yield from _rebuilds(facts, seen, cluster, faults, disarm=bool(alarmed))


def _has_only_new_machines(facts: Facts) -> bool:
    """Whether every etcd host that answers was replaced, while other nodes still belong to the cluster."""
    reads = [facts.damage("etcd").get(host, {}) for host in facts.found if facts.hosts[host].etcd]
    has_nodes = any(found.get("state") in ("control_plane", "worker") for found in facts.found.values())
    return bool(reads) and all(read.get("absent") for read in reads) and has_nodes and facts.cluster is None


def diagnose(facts: Facts) -> Iterator[Cause]:
    seen = seen_in(facts)
    if not seen:
        if _has_only_new_machines(facts):
            yield from quorum.diagnose(facts, seen)
        return
    cluster = next(iter(quorums(seen)), [])
    for one in seen:
        if one.unmounted and (one.damage or one.empty or (one.never_had_peers and len(seen) > 1)):
            evidence = [f"/etc/fstab lists {one.unmounted}, where nothing is mounted", *one.damage]
            remedy = "mount it and restart the machine; if the disk is lost, mount a new one or remove its line from /etc/fstab"
            yield cause("unmounted", [one.host], "etcd's disk is not mounted", evidence, remedy, Rank.MACHINE, holds_back=[one.host])
    if not cluster:
        yield from quorum.diagnose(facts, seen)
    elif cluster[0].empty and cluster[0].never_had_peers:
        left, restore = quorum.backups(facts, seen)
        evidence = ["it has no Deployment, no DaemonSet and none of kubeadm's ClusterRoleBindings", *left]
        remedy = f"if there are other members, bring them back; otherwise {restore}"
        yield cause("empty", [cluster[0].host], "etcd has lost its data, and has started an empty cluster", evidence, remedy, holds_back=list(facts.hosts))
    elif cluster[0].unfinished == "continue" and len(cluster[0].voters) == 1:
        yield quorum.interrupted(facts, cluster[0])
    elif _is_contested(facts, seen, cluster):
        intact = [one for one in seen if one in cluster or (one.id and not one.damage)]
        ages = {one.host: sources.age(sources.of_member(one), facts.now) for one in seen}
        evidence = [f"{one.host}: cluster {one.cluster} at {ages[one.host]}, {'with' if one.quorum else 'without'} a quorum" for one in seen if one.id]
        yield cause("two_clusters", [], "etcd's members belong to different clusters", evidence, _choose(facts, intact), refuses=True)
    else:
        yield from _with_quorum(facts, seen, cluster)
