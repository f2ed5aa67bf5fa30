# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verify etcd: members, alarms, quota and scheduled snapshots."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import NOT_CHECKED, Check, Evidence, _judge, _listed, _needs_cluster

# The share of its quota that a database may take.
NEARLY_FULL = 0.8


@_needs_cluster("etcd has a voter on every control plane")
def _etcd(evidence: Evidence) -> Check:
    members = evidence.cluster["etcd_members"]
    wanted = len(evidence.planned(control_plane=True))
    voters = [member for member in members if not member["learner"]]
    problems = [f"etcd was not queried: {evidence.cluster['etcd_problem']}"] if evidence.cluster.get("etcd_problem") else []
    if not problems and len(voters) != wanted:
        problems.append(f"{len(voters)} voters instead of {wanted} ({_listed(map(_member, voters)) or 'none'})")
    problems += [f"{_member(member)} is still a learner: see /var/log/pods/kube-system_etcd-* there" for member in members if member["learner"]]
    problems += [f"{_member(member)} is not healthy: see /var/log/pods/kube-system_etcd-* there" for member in members if not member["healthy"]]
    return _judge("etcd has a voter on every control plane", problems, f"{len(voters)} voters, no learner, all healthy")


ALARMS = {
    "NOSPACE": "its database reached its quota, and etcd takes no more writes: docs/operations/etcd.md says how to make room",
    "CORRUPT": "its data differ from those of the other members, and none answers: docs/operations/etcd.md says how to replace it",
}


def _room(evidence: Evidence) -> Iterator[Check]:
    name = "etcd has room, and has raised no alarm"
    if not evidence.cluster.get("reachable"):
        yield Check(name, None, NOT_CHECKED)
        return
    members = evidence.cluster["etcd_members"]
    told = [member for member in members if member["db_size"] is not None]
    if not told:
        # The line before this one says so.
        return
    problems = [f"{_member(member)}: {alarm}, {ALARMS.get(alarm, 'see etcd there')}" for member in members for alarm in member["alarms"]]
    full = [member for member in told if member["quota"] and member["db_size"] >= NEARLY_FULL * member["quota"]]
    nearly = [
        f"{_member(member)} has {_mebibytes(member['db_size'])} of {_mebibytes(member['quota'])}, "
        f"of which quorum.kubeadm.etcd_defragment would free {_mebibytes(member['db_size'] - member['db_in_use'])}"
        for member in full
    ]
    largest = max(told, key=lambda member: int(member["db_size"]))
    quota = f" of {_mebibytes(largest['quota'])}" if largest["quota"] else ""
    judged = _judge(name, problems + nearly, f"the largest database has {_mebibytes(largest['db_size'])}{quota}, {_mebibytes(largest['db_in_use'])} in use")
    yield judged._replace(passed=True, warning=True) if nearly and not problems else judged


def _snapshots(evidence: Evidence) -> Iterator[Check]:
    if not evidence.plan["inputs"]["snapshot_schedule"]:
        return
    found = {host: evidence.found[host]["snapshots"] for host in evidence.planned(control_plane=True) if host in evidence.found}
    problems = [f"{host} has no timer that runs: run quorum.kubeadm.site" for host, told in found.items() if not told["scheduled"]]
    problems += [f"the last one failed on {host}: see `journalctl -u quorum-etcd-snapshots` there" for host, told in found.items() if told["failed"]]
    last = _listed(f"{told['last'] or 'none yet'} on {host}" for host, told in found.items())
    yield _judge("etcd's snapshots are taken on schedule", problems, f"the last {last}")


def _mebibytes(size: int) -> str:
    return f"{size / 2**20:.0f} MiB"


def _member(member: Mapping[str, Any]) -> str:
    return str(member["name"] or f"{member['id']} ({_listed(member['peer_urls'])}, never started)")
