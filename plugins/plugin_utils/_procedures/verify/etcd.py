# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify etcd: members, alarms, quota and scheduled snapshots."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import Proofs
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import has_timer
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ZONE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, duration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.upkeep import BACKUPS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NO_HOST, NOT_CHECKED, Check, Evidence, _judge, _listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.monitoring import OVERDUE, is_off

TAKE_NOW = "run `systemctl start quorum-etcd-snapshots` there"
# Seconds after which a timer should have proven another backup.
STALE = 2 * 86400
# The share of its quota that a database may take.
NEARLY_FULL = 0.8


def _topology(evidence: Evidence) -> Mapping[str, Any]:
    planned: Mapping[str, Any] = evidence.plan.get("etcd", {"stacked": True, "ours": True})
    return planned


def _members(evidence: Evidence) -> tuple[list[Mapping[str, Any]], str | None]:
    """The members, and why they are not known."""
    if _topology(evidence)["stacked"]:
        return evidence.cluster["etcd_members"], evidence.cluster.get("etcd_problem")
    external = evidence.cluster.get("external_etcd", {"members": [], "problem": "the API server has no external etcd"})
    return external["members"], external["problem"]


def _member_hosts(evidence: Evidence) -> list[str]:
    return list(evidence.planned(control_plane=True) if _topology(evidence)["stacked"] else evidence.plan["etcd_hosts"])


def _etcd(evidence: Evidence) -> Iterator[Check]:
    topology = _topology(evidence)
    name = f"etcd has a voter on every {'control plane' if topology['stacked'] else 'etcd host'}" if topology["ours"] else "The external etcd is healthy"
    if not evidence.cluster.get("reachable"):
        yield Check(name, None, NOT_CHECKED)
        return
    (members, silent), wanted = _members(evidence), len(_member_hosts(evidence))
    if not members and not topology["ours"]:
        yield _judge(name, [], "", unchecked=f"etcd was not queried: {silent}" if silent else "it has listed no member")
        return
    voters = [member for member in members if not member["learner"]]
    advice = "see /var/log/pods/kube-system_etcd-* there" if topology["ours"] else "tell its operator"
    problems = [f"etcd was not queried: {silent}"] if silent else []
    if not problems and topology["ours"] and len(voters) != wanted:
        problems.append(f"{len(voters)} voters instead of {wanted} ({_listed(map(_member, voters)) or 'none'})")
    problems += [f"{_member(member)} is still a learner: {advice}" for member in members if member["learner"]]
    problems += [f"{_member(member)} is not healthy: {advice}" for member in members if not member["healthy"]]
    judged = _judge(name, problems, f"{len(voters)} voters, no learner, all healthy" if len(voters) > 1 else "1 voter, no learner")
    # The API servers are ready, and someone else's members need not be within their reach.
    yield judged._replace(passed=True, warning=True) if problems and not topology["ours"] else judged


def _zones(evidence: Evidence) -> Iterator[Check]:
    """Only stacked members have Nodes, and so labels. A zone with half of the voters takes the majority with it too."""
    members = _members(evidence)[0] if evidence.cluster.get("reachable") and _topology(evidence)["stacked"] else []
    voters, nodes = [member["name"] for member in members if not member["learner"]], evidence.nodes
    zones: dict[str, list[str]] = {}
    for voter in voters:
        zones.setdefault(nodes.get(voter, {}).get("labels", {}).get(ZONE, ""), []).append(voter)
    needed = [f"zone {zone} has {len(own)} of {len(voters)} voters ({_listed(own)})" for zone, own in zones.items() if zone and 2 * len(own) >= len(voters)]
    name = "etcd keeps its quorum if a zone fails"
    if needed and len(voters) > 1:
        yield Check(name, True, f"{' and '.join(needed)}: spread the control planes evenly over three zones", warning=True)
    elif len(zones) > 1 and "" not in zones:
        yield Check(name, True, f"{len(voters)} voters in {len(zones)} zones")


ALARMS = {
    "NOSPACE": f"its database has reached its quota, and etcd refuses writes: {RUN_REPAIR}",
    "CORRUPT": f"its data differs from that of the other members, and etcd refuses requests: {RUN_REPAIR}",
}


def _room(evidence: Evidence) -> Iterator[Check]:
    name = "etcd has room, and has raised no alarm"
    if not evidence.cluster.get("reachable"):
        yield Check(name, None, NOT_CHECKED)
        return
    members, _silent = _members(evidence)
    defragment = "`ansible-playbook quorum.kubeadm.etcd_defragment`" if _topology(evidence)["ours"] else "a defragmentation"
    told = [member for member in members if member["db_size"] is not None]
    if not told:
        # The line before this one says so.
        return
    problems = [f"{_member(member)}: {alarm}, {ALARMS.get(alarm, 'see etcd there')}" for member in members for alarm in member["alarms"]]
    full = [member for member in told if member["quota"] and member["db_size"] >= NEARLY_FULL * member["quota"]]
    nearly = [
        f"{_member(member)} has {_mebibytes(member['db_size'])} of {_mebibytes(member['quota'])}, "
        f"of which {defragment} would free {_mebibytes(member['db_size'] - member['db_in_use'])}"
        for member in full
    ]
    largest = max(told, key=lambda member: int(member["db_size"]))
    quota = f" of {_mebibytes(largest['quota'])}" if largest["quota"] else ""
    judged = _judge(name, problems + nearly, f"the largest database has {_mebibytes(largest['db_size'])}{quota}, {_mebibytes(largest['db_in_use'])} in use")
    yield judged._replace(passed=True, warning=True) if nearly and not problems else judged


def _snapshots(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["inputs"]["snapshot_schedule"]:
        return
    found = {host: evidence.found[host]["snapshots"] for host in _member_hosts(evidence) if host in evidence.found}
    if is_off(evidence, BACKUPS) and not (found := {host: told for host, told in found.items() if has_timer(told)}):
        return
    problems = [f"the timer is not running on {host}: {evidence.run_apply}" for host, told in found.items() if not told["scheduled"]]
    problems += [f"the last one failed on {host}: see `journalctl -u quorum-etcd-snapshots` there" for host, told in found.items() if told["failed"]]
    late = {host: due for host, told in found.items() if (due := told.get("due")) and evidence.now - datetime.fromisoformat(due) > OVERDUE}
    problems += [f"the one that was due at {due} is missing on {host}: {TAKE_NOW}" for host, due in late.items()]
    last = _listed(f"{told['last'] or 'none yet'} on {host}" for host, told in found.items())
    is_proven = all(told["last"] for told in found.values())
    detail = f"the last {last}" if is_proven else f"the last {last}; to take one now, {TAKE_NOW}"
    judged = _judge("etcd's snapshots are taken on schedule", problems, detail, unchecked="" if found else NO_HOST)
    yield judged._replace(warning=bool(judged.passed) and not is_proven)


def proofs_of(evidence: Evidence) -> dict[str, Proofs]:
    """By the control planes that have tried one."""
    return {host: proofs for host, found in evidence.found.items() if (proofs := found.get("snapshots", {}).get("proofs"))}


def last_proven(evidence: Evidence) -> tuple[float, str] | None:
    """The age of the newest backup that was proven, and the host that did so."""
    ages = ((evidence.now - datetime.fromisoformat(proofs["proven"]), host) for host, proofs in proofs_of(evidence).items() if "proven" in proofs)
    return min(((max(age.total_seconds(), 0.0), host) for age, host in ages), default=None)


def _proofs(evidence: Evidence) -> Iterator[Check]:
    name, tried, last = "A backup is proven", proofs_of(evidence), last_proven(evidence)
    detail = f"the last one that was proven is {duration(last[0])} old, on {last[1]}" if last else "none is proven"
    if failed := [f"on {host} the last one is not: {proofs['failed']}" for host, proofs in tried.items() if "failed" in proofs]:
        yield Check(name, False, f"{'; '.join(failed)}; {detail}; see docs/operations/backup.md#proofs")
    elif (not last or last[0] > STALE) and (skipped := [f"{host} could not try: {one['skipped']}" for host, one in tried.items() if "skipped" in one]):
        yield Check(name, True, f"{detail}; {'; '.join(skipped)}", warning=True)
    elif last:
        yield Check(name, True, detail)


def _mebibytes(size: int) -> str:
    return f"{size / 2**20:.0f} MiB"


def _member(member: Mapping[str, Any]) -> str:
    return str(member["name"] or f"{member['id']} ({_listed(member['peer_urls'])}, never started)")
