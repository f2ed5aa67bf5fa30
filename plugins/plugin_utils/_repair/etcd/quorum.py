# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No member has a quorum: is it lost for good, and which member survives?"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.database import Listed
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.reader import DISAGREES, OF_LOG
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd import sources
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.members import Seen, cause, declared_gone, step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts

RESTORE = "run `ansible-playbook quorum.kubeadm.restore -e restore=ARCHIVE`, where ARCHIVE is the path of a backup (docs/operations/restore.md)"
DISCARD = "repair_discard_newer"
STARTED_ANEW = "it has started a new cluster, of which it is the only member"
# Errors of SSH that only a running machine causes.
_ANSWERED = re.compile("Connection refused|Permission denied|Host key verification failed|sudo", re.IGNORECASE)


def _destroyed(one: Seen, seen: Sequence[Seen]) -> str:
    """Why a member can never vote again; empty if it may."""
    if one.unmounted:
        return ""
    if one.never_had_peers and len(seen) > 1:
        return STARTED_ANEW
    return "" if one.answers else next((text for text in one.damage if DISAGREES not in text), "")


def _fate(facts: Facts, voter: Listed, survivor: Seen, seen: Sequence[Seen]) -> tuple[str, str, str]:
    """A voter's host; whether it is intact, destroyed, gone, silent or unknown; and the evidence."""
    address = urlsplit(voter["peer_url"]).hostname
    one = next((one for one in seen if one.id == voter["id"] or one.peer_url == voter["peer_url"]), None)
    if one:
        why = _destroyed(one, seen) or (f"it has the data of another cluster, {one.cluster}" if one.cluster not in ("", survivor.cluster) else "")
        if one.unmounted or not (why or one.members):
            return one.host, "unknown", "its data cannot be read"
        if why and one.cluster in ("", survivor.cluster) and one.revision > survivor.revision and not one.never_had_peers:
            why += f"; its database had reached revision {one.revision}"
        has = f"it has data up to {sources.age(sources.of_member(one), facts.now)}"
        return (one.host, "destroyed", why) if why else (one.host, "intact", "; ".join([has, *one.damage]))
    machine = next((one for one in facts.hosts.values() if one.etcd and (one.address == address or one.name == voter["name"])), None)
    host = machine.host if machine else voter["name"] or voter["id"]
    if machine and host in facts.found:
        if not facts.damage("etcd").get(host, {}).get("absent"):
            return host, "unknown", "it answers, but has no usable etcd manifest"
        # At another address, the old machine may still run.
        if machine.address == address:
            return host, "destroyed", "the machine at its address has no etcd member and no etcd data"
    if any(voter["peer_url"] in (one.answering or ()) for one in seen) or _ANSWERED.search(facts.silent.get(host, "")):
        return host, "unknown", f"it cannot be inspected, but a machine answers at {address}, so it is not gone"
    if host in declared_gone(facts) and survivor.answering is not None:
        return host, "gone", f"it is declared gone, and nothing answers at {address}"
    return host, "silent", "it does not answer, but may still be running behind a network partition"


def survivors(seen: Sequence[Seen]) -> list[Seen]:
    """The members with intact data."""
    return [one for one in seen if one.members and not (one.torn or one.unmounted or _destroyed(one, seen))]


def databases(seen: Sequence[Seen]) -> list[sources.Source]:
    """Those of members that have lost only their write-ahead log. Such a member cannot continue, but its database can be restored."""
    return [
        sources.of_member(one, sources.DATABASE)
        for one in seen
        if one.whole and one.members and _destroyed(one, seen) and not (one.never_had_peers and (one.quorum or len(seen) > 1))
        if one.id not in one.alarms.get("CORRUPT", ()) and (not one.logged or re.search(OF_LOG, one.logged))
    ]


def backups(facts: Facts, seen: Sequence[Seen]) -> tuple[list[str], str]:
    """The evidence and the remedy if no member has the data."""
    left = sources.left(facts, databases(seen))
    newest = sources.newest(left)
    remedy = f"restore the newest data that is left: {sources.restore_advice(facts, newest)}" if newest else RESTORE
    if newest and newest.kind == sources.DATABASE and (rival := sources.uncompared(newest, left)):
        remedy = f"choose the data to restore. For the {newest.kind}, {sources.restore_advice(facts, newest)}"
        remedy += f". For the {rival.kind}, {sources.restore_advice(facts, rival)}"
    return sources.evidence(facts, left, seen), remedy


def _without_survivor(facts: Facts, seen: Sequence[Seen]) -> Iterator[Cause]:
    evidence = [f"{one.host}: {why}" for one in seen if (why := _destroyed(one, seen))]
    silent = [host for host, machine in facts.hosts.items() if machine.etcd and host in facts.silent]
    if len(evidence) == len(seen):
        evidence += [
            f"{host}: it has no etcd member and no etcd data" for host, read in facts.damage("etcd").items() if facts.hosts[host].etcd and "absent" in read
        ]
        left, restore = backups(facts, seen)
        remedy = f"bring back {', '.join(silent)}, whose data may be intact; failing that, {restore}" if silent else restore
        # A first member that has not started yet has no data either, and `site` continues with it.
        was_built = any(found.get("state") == "control_plane" for found in facts.found.values())
        yield cause("no_survivor", [], "no etcd member that answers has the cluster's data", [*evidence, *left], remedy, refuses=was_built)


def diagnose(facts: Facts, seen: Sequence[Seen]) -> Iterator[Cause]:
    for one in seen:
        # The consent was given, and the old data is aside.
        if one.unfinished == "continue" and (one.torn or len(one.voters) == 1):
            yield interrupted(facts, one)
            return
    intact = survivors(seen)
    if not intact:
        yield from _without_survivor(facts, seen)
        return
    asked = str(facts.words.get("repair_survivor") or "")
    trusted = [one for one in intact if one.id not in one.alarms.get("CORRUPT", ())] or intact
    members = sources.newest_first(map(sources.of_member, sorted(trusted, key=lambda one: one.host != asked)))
    chosen = asked if facts.words.get(DISCARD) in YES and asked in (one.host for one in members) else members[0].host
    survivor = {one.host: one for one in intact}[chosen]
    fates = {voter["peer_url"]: _fate(facts, voter, survivor, seen) for voter in survivor.voters}
    states = [state for _host, state, _why in fates.values()]
    evidence = sorted(f"{host}: {why}" for host, _state, why in fates.values())
    if set(states) <= {"intact", "destroyed", "gone"} and states.count("intact") <= len(states) // 2:
        left = sources.left(facts, [*members, *databases(seen)])
        evidence += sources.evidence(facts, left, seen)
        yield _lost(facts, seen, survivor, left, evidence, [url for url, fate in fates.items() if fate[1] == "gone"])
    elif survivor.answering is not None and (asked or set(states) != {"intact"} or any(one.damage for one in seen)):
        remedy = "start the other members, or repair the network between them. No member is rebuilt while etcd can still regain its quorum"
        if "silent" in states:
            silent = sorted(host for host, state, _why in fates.values() if state in ("silent", "gone"))
            remedy += (
                f". If you are sure that {listed(silent)} will never start again, "
                f"run `ansible-playbook quorum.kubeadm.repair -e repair_gone={','.join(silent)}`"
            )
        yield cause("no_quorum", [], "etcd has no quorum", evidence, remedy, transient=states.count("intact") > len(states) // 2)


def _lost(facts: Facts, seen: Sequence[Seen], survivor: Seen, left: Sequence[sources.Source], evidence: Sequence[str], gone: Sequence[str]) -> Cause:
    host, asked, own = survivor.host, str(facts.words.get("repair_survivor") or ""), sources.of_member(survivor)
    newer, has_consent = sources.newer_than(own, left), asked == host
    rival = newer or sources.uncompared(own, left)
    gone_hosts = f" -e repair_gone={','.join(declared_gone(facts))}" if gone else ""
    command = f"{facts.command} -e repair_survivor={host}{gone_hosts}"
    discard = f"run `{command} -e {DISCARD}=yes`"
    cost = f"{host} has data up to {sources.age(own, facts.now)}; any later write is lost, even if it was acknowledged; the control plane restarts"
    if rival is None:
        remedy = f"restart etcd from the member on {host}, which has the newest intact data, and rebuild the other members from it"
        if not has_consent:
            remedy += f". To confirm this{f' (with {host}, not {asked})' if asked else ''}, run `{command}`"
    elif has_consent and facts.words.get(DISCARD) in YES:
        remedy = (
            f"restart etcd from the member on {host} and rebuild the other members from it, although {rival.name} {'has' if newer else 'may have'} newer data"
        )
    elif newer:
        has_consent = False
        remedy = f"restore the {newer.kind}{newer.host and f' on {newer.host}'}, which has newer data than {host}: {sources.restore_advice(facts, newer)}"
        remedy += f". To restart etcd from the member on {host} instead, and lose the newer data, {discard}"
        cost = f"the restore loses any write after {sources.age(newer, facts.now)}; all control planes are set up again"
    else:
        has_consent = False
        remedy = f"choose between {host} and the {rival.kind}, since it is not known which is newer. If {host} was still in the cluster when the {rival.kind}"
        remedy += f" was made, {discard}. Otherwise {sources.restore_advice(facts, rival)}"
        cost = "any write that only the other copy has is lost; the control plane restarts, or with a restore all are set up again"
    continued = step(facts, host, {"remedy": "continue", "cluster": survivor.cluster, "gone": gone}, stale=True)
    # The damaged members have no task, but a full or read-only disk there must hold the step back.
    continued = replace(continued, hosts=list(dict.fromkeys([*continued.hosts, *(one.host for one in seen if one.damage)])))
    return cause(
        "quorum_lost",
        [],
        "etcd has permanently lost its quorum",
        evidence,
        remedy,
        cost=cost,
        refuses=True,
        step=continued if has_consent else None,
    )


def interrupted(facts: Facts, one: Seen) -> Cause:
    return cause(
        "unfinished",
        [one.host],
        "a repair was interrupted while it restarted etcd from this member",
        [f"{one.data}/quorum.kubeadm.unfinished exists"],
        "finish that repair",
        cost="no further write is lost",
        refuses=True,
        step=step(facts, one.host, {"remedy": "continue"}, stale=True),
    )
