# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of `status`: a verdict, a row for each subject, what is at risk, and what to do next. docs/operations/status.md describes its keys."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from textwrap import shorten
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import SUSPENDED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_APPLY, RUN_REPAIR
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status import service, upkeep
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.row import RUN_VERIFY, Level, Row, named
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import _rotation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.software import _trial
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import KILLED_REPAIR, RUNNING
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.diagnoses import diagnose
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import as_results

MARKS: dict[Level, str] = {"fine": "✓", "unknown": "?", "warning": "!", "attention": "✗"}
OF_RUNS = (RUNNING, KILLED_REPAIR, "unfinished", "unfinished_site", "unfinished_restore")
# Other rows have them.
ELSEWHERE = ("silent", "new")
SHOWN_CAUSES, SHOWN_STEPS = 3, 5
# The rows whose steps come first, since they tend to explain the others.
FIRST = ("Damage", "Nodes", "Runs")


def _add_causes(row: Row, causes: Sequence[Cause]) -> None:
    """Each title once, with all hosts that have it, and with the remedy for the first."""
    alike: dict[str, list[Cause]] = {}
    for cause in causes:
        alike.setdefault(cause.title, []).append(cause)
    for title, same in list(alike.items())[:SHOWN_CAUSES]:
        first, hosts = same[0], named(dict.fromkeys(host for cause in same for host in cause.hosts))
        remedy = f"{RUN_REPAIR}, which shows its remedy first" if first.step else first.remedy
        if not first.step and (others := [host for cause in same[1:] for host in cause.hosts]):
            remedy += f"; likewise for {named(dict.fromkeys(others))}"
        row.add("warning" if first.kind == RUNNING else "attention", f"{title} ({hosts})" if hosts else title, f"{title}: {remedy}")
    if len(alike) > SHOWN_CAUSES:
        row.add("attention", f"and {len(alike) - SHOWN_CAUSES} more")


def _runs(evidence: Evidence, facts: Facts, causes: Sequence[Cause]) -> Row:
    row = Row("Runs", [])
    _add_causes(row, [cause for cause in causes if cause.kind in OF_RUNS])
    if row.level == "attention":
        row.risks.append("the change of the unfinished run may be half applied")
    if (lease := evidence.cluster.get("lease")) and lease["since"] and row.parts:
        row.parts.append(f"started at {lease['since'][:16].replace('T', ' ')} UTC")
    if lease and lease["failed"] and row.parts:
        row.parts.append(f"it failed: {shorten(lease['failed'], 100)}")
    row.add_checks(_trial(evidence), "an upgrade is on trial")
    row.add_checks(_rotation(evidence), "a rotation of CAs is open")
    if any(found.get("has_old_endpoint") for found in facts.found.values()):
        row.add("warning", "an old endpoint is kept", "to remove the old endpoint, run `ansible-playbook quorum.kubeadm.change_endpoint`")
    if not row.parts:
        row = Row("Runs", ["none running or unfinished"]) if facts.cluster else Row("Runs", ["unknown without the API"], "unknown")
    if cordoned := [name for name, node in evidence.nodes.items() if node["unschedulable"]]:
        hosts = {planned["name"]: host for host, planned in evidence.plan["nodes"].items()}
        is_suspended = SUSPENDED in evidence.nodes[cordoned[0]]["annotations"] and cordoned[0] in hosts
        # The row Damage has the step for a suspended node.
        step = "" if row.steps or is_suspended else f"when the work on {cordoned[0]} is done, run `kubectl uncordon {cordoned[0]}`"
        row.add("warning", f"{'suspended' if is_suspended and len(cordoned) == 1 else 'cordoned'}: {named(cordoned)}", step)
    return row


def _rows(evidence: Evidence, facts: Facts, causes: Sequence[Cause]) -> list[Row]:
    damage = Row("Damage", [])
    _add_causes(damage, [cause for cause in causes if cause.kind not in (*OF_RUNS, *ELSEWHERE)])
    serving = [row(evidence, facts) for row in (service.nodes, service.api, service.etcd, service.endpoint)]
    kept = [row(evidence, facts) for row in (upkeep.backup, upkeep.certificates, upkeep.inventory, upkeep.reboots)]
    for row in kept[1:] if facts.silent else ():
        if row.level == "fine":
            row.parts.append(f"not checked on {named(facts.silent)}")
    return [*([damage] if damage.parts else []), *serving, *kept, _runs(evidence, facts, causes)]


def _steps(rows: Sequence[Row], facts: Facts, causes: Sequence[Cause]) -> list[str]:
    """While something is broken or running, no reboot and no change is advised. Backups are, unless the API is down."""
    if any(cause.kind == RUNNING for cause in causes):
        # A run explains the symptoms on the node that it visits.
        steps = {row.name: row.steps for row in rows}
        return [*steps["Runs"], *steps.get("Damage", ()), *(steps["Nodes"][:1] if facts.silent else ())]
    if urgent := [row for row in rows if row.level == "attention" and row.name != "Backup"]:
        rows = [*sorted(urgent, key=lambda row: row.name not in FIRST), *(row for row in rows if row.name in ("Backup", "Runs") and facts.cluster)]
        return list(dict.fromkeys([*(step for row in rows for step in row.steps), *(step for row in rows for step in row.last_steps)])) or [RUN_VERIFY]
    return list(dict.fromkeys(step for row in rows for step in row.steps))


def report(evidence: Evidence, facts: Facts) -> dict[str, Any]:
    """The report as plain data."""
    causes, name = diagnose(facts), evidence.plan["inputs"]["name"]
    is_new = all(found["state"] == "clean" and not found["etcd"]["address"] for found in facts.found.values())
    if is_new and not facts.silent and not any(cause.kind in OF_RUNS for cause in causes):
        summary = "There is no cluster: no host belongs to one."
        return {"verdict": "attention", "summary": summary, "rows": [], "risks": [], "next": [f"to build it, {RUN_APPLY}"], "causes": []}
    rows = _rows(evidence, facts, causes)
    urgent, warned = ([row.name for row in rows if row.level == level] for level in ("attention", "warning"))
    if urgent:
        is_seen = any(facts.hosts[host].control_plane for host in facts.found)
        state = "The API still answers." if facts.cluster else "The API does not answer." if is_seen else "No control plane can be read."
        verdict, summary = "attention", f"The cluster {name} NEEDS ATTENTION NOW ({', '.join(urgent)}). {state}"
    elif warned:
        verdict, summary = "warning", f"The cluster {name} is fine, with warnings ({', '.join(warned)})."
    else:
        verdict, summary = "fine", f"The cluster {name} is fine."
    return {
        "verdict": verdict,
        "summary": summary,
        "rows": [{"name": row.name, "level": row.level, "text": "; ".join(row.parts), **row.figures} for row in rows],
        "risks": [risk for row in rows for risk in row.risks],
        "next": _steps(rows, facts, causes),
        "causes": as_results(causes),
    }


def lines(made: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Each line, with the level that gives it a colour."""
    yield made["summary"], made["verdict"]
    for row in made["rows"]:
        yield f"  {MARKS[row['level']]} {row['name']:<12}  {row['text']}", "" if row["level"] == "fine" else row["level"]
    if made["risks"]:
        yield "At risk:", ""
        yield from ((f"  - {risk}", "") for risk in made["risks"])
    steps = made["next"]
    yield "Next:" if steps else "Next: nothing to do.", ""
    shown = [*steps[: SHOWN_STEPS - 1], "run `ansible-playbook quorum.kubeadm.status` again for the rest"] if steps[SHOWN_STEPS:] else steps
    yield from ((f"  {number}. {step}", "") for number, step in enumerate(shown, start=1))
