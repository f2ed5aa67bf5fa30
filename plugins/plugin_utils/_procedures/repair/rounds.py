# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a repair does next. Each round gathers the facts anew, so a hidden cause or a killed run is no special case."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import as_option, listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair import lost_keys
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.activity import KILLED_REPAIR, RUNNING, dead_runs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.text import described, headline

CONFIRM, SURVIVOR, WAIT = "repair", "repair_survivor", "repair_wait"
DEFAULT_WAIT = 180
# Seconds for which a cause may outlast its remedy, and for which a host counts as starting.
GRACE, STARTING = 30, 600
SUPPORT = "collect the logs with `ansible-playbook quorum.kubeadm.support_archive`"
FOLLOW = "Follow the remedies above. If they name no other command, run the same command again."


@dataclass
class History:
    """What earlier rounds have done. Times are monotonic."""

    since: float
    """When the run began, or its last remedy ended."""
    applied: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)
    """The headlines of the last remedy's causes."""
    began: float = 0.0
    """When that remedy began."""
    shown: list[str] = field(default_factory=list)
    has_waited: bool = False

    def once(self, lines: Sequence[str]) -> list[str]:
        """Return the lines, unless the first one has been printed."""
        if lines[0] in self.shown:
            return []
        self.shown.append(lines[0])
        return list(lines)


class Decision(NamedTuple):
    next: Literal["apply", "wait", "verify", "end", "fail"]
    lines: list[str]
    step: Step | None = None
    provisional: bool = False


def unexplained(facts: Facts, causes: Sequence[Cause]) -> Iterator[Cause]:
    """The symptoms of hosts on which no cause was found."""
    if any(cause.kind == RUNNING or cause.rank in (Rank.QUORUM, Rank.WRITES) for cause in causes):
        return
    explained = {host for cause in causes for host in (*cause.hosts, *cause.holds_back)}
    down = {node["name"] for node in (facts.cluster or {}).get("nodes", ()) if not node["ready"]}
    symptoms = []
    for host, found in facts.found.items():
        symptoms += [(host, f"the check of `{subject}` could not run ({error})") for subject, error in facts.damage("errors").get(host, {}).items()]
        if host not in explained and found["state"] == "control_plane" and not found["api_ready"]:
            symptoms.append((host, f"its API server is not ready ({found['api_problem'] or 'no reason given'})"))
        elif host not in explained and facts.hosts[host].name in down:
            symptoms.append((host, "its Node is not Ready"))
    evidence = [f"{host}: {text}" for host, text in symptoms] or ([] if facts.cluster or causes else ["no API server returns the state of the cluster"])
    if evidence:
        hosts = list(dict.fromkeys(host for host, _text in symptoms))
        remedy = f"wait a few minutes, since the cluster may be starting, overloaded or partitioned. If the problem persists, {SUPPORT}"
        yield Cause("unexplained", hosts, "not known", evidence, remedy, rank=Rank.ADVICE, transient=True)


def obstacle(cause: Cause, causes: Sequence[Cause], facts: Facts) -> str:
    """Why the step of a cause may not run; empty if it may, or if there is none."""
    if cause.step is None:
        return ""
    for other in causes:
        if (other is not cause and {*cause.hosts, *cause.step.hosts} & set(other.holds_back)) or lost_keys.forbids(other, cause.step, facts):
            return headline(other)
    excluded = [host for host in cause.step.hosts if not facts.hosts[host].in_run]
    silent = [host for host in cause.step.hosts if host not in facts.found]
    return f"--limit excludes {listed(excluded)}" if excluded else f"no answer from {listed(silent)}" if silent else ""


def _identity(cause: Cause) -> str:
    return json.dumps([cause.kind, cause.hosts, cause.step and asdict(cause.step)], sort_keys=True)


def _text(cause: Cause, causes: Sequence[Cause], facts: Facts) -> list[str]:
    held = obstacle(cause, causes, facts)
    return [*described(cause), *([f"  Held back by: {held}"] if held else [])]


def preview(facts: Facts, causes: Sequence[Cause]) -> Decision:
    """A run without the confirmation, or in check mode."""
    if not causes:
        return Decision("end", ["Found nothing to repair. `ansible-playbook quorum.kubeadm.verify` also tests the endpoint, the pod network and DNS."])
    consents = "".join(f" {as_option(word, value)}" for word, value in facts.words.items() if word != CONFIRM)
    can_apply = any(cause.step and not obstacle(cause, causes, facts) for cause in causes)
    limit = "" if all(machine.in_run for machine in facts.hosts.values()) else " with the same --limit"
    confirm = f"To apply the remedies, run `{facts.command}{consents}`{limit}."
    advice = confirm if can_apply else FOLLOW
    return Decision("fail", [*(line for cause in causes for line in _text(cause, causes, facts)), f"Nothing was changed. {advice}"])


def _without_step(facts: Facts, causes: Sequence[Cause], history: History, now: float) -> Decision:
    patience = int(facts.words.get(WAIT, DEFAULT_WAIT))
    has_time = now - history.since < patience
    ours = [cause for cause in causes if not cause.hosts or any(host not in facts.hosts or facts.hosts[host].in_run for host in cause.hosts)]
    passing = [cause for cause in ours if cause.transient]
    if passing and has_time and not any(cause.kind == RUNNING and not cause.transient for cause in causes):
        history.has_waited = True
        waiting = f"Waiting up to {patience} s for this to resolve by itself:"
        return Decision("wait", history.once([waiting, *(f"  {text}" for cause in passing for text in cause.evidence)]))
    lines = [line for cause in causes for line in _text(cause, causes, facts)]
    if ours:
        done = "These causes are left." if history.applied else "Nothing was changed."
        return Decision("fail", [*lines, f"{done} {FOLLOW}"])
    lines += [] if history.applied or causes else history.once(["Found nothing to repair."])
    if not all(machine.in_run for machine in facts.hosts.values()):
        return Decision("end", [*lines, "The cluster was not verified because of --limit: run `ansible-playbook quorum.kubeadm.verify`."])
    is_starting = any(read.get("started") is not None and read["started"] < STARTING for read in facts.damage("activity").values())
    return Decision("verify", lines, provisional=has_time and (is_starting or history.has_waited or bool(history.applied)))


def decide(facts: Facts, found: Sequence[Cause], history: History, now: float) -> Decision:
    """A round of a confirmed run. Updates the history."""
    causes = [cause for cause in found if cause.kind != KILLED_REPAIR]
    history.since = now if history.pending and history.since <= history.began else history.since
    for cause in (cause for cause in causes if _identity(cause) in history.applied):
        if now - history.since < GRACE:
            return Decision("wait", [])
        return Decision("fail", [*described(cause), f"The remedy was applied, but the problem persists. To investigate, {SUPPORT}."])
    lines = [f"Repaired in {history.since - history.began:.0f} s: {one}" for one in history.pending if one not in map(headline, causes)]
    history.pending = []
    due = next((cause for cause in causes if cause.step and not obstacle(cause, causes, facts)), None)
    if due is None:
        decision = _without_step(facts, causes, history, now)
        return decision._replace(lines=[*lines, *decision.lines])
    if len(history.applied) >= 10 + 3 * len(facts.hosts):
        return Decision("fail", [*lines, *described(due), f"New causes keep appearing after {len(history.applied)} remedies. To investigate, {SUPPORT}."])
    lines += [line for cause in causes if cause.step or not cause.transient for line in history.once(_text(cause, causes, facts))]
    history.applied.append(_identity(due))
    history.pending, history.began = [headline(cause) for cause in causes if cause.step == due.step], now
    return Decision("apply", [*lines, *(f"Repairing: {one}" for one in history.pending)], due.step)


def lock(facts: Facts, is_needed: bool) -> dict[str, Any]:
    """The lock is on the hosts that every playbook reads despite --limit. `hosts` has those that each host of the run locks."""
    first = next(host for host, machine in facts.hosts.items() if machine.in_run)
    hosts: dict[str, list[str]] = {}
    for host, machine in facts.hosts.items():
        if is_needed and host in facts.found and (machine.control_plane or machine.etcd):
            hosts.setdefault(host if machine.in_run else first, []).append(host)
    return {"hosts": hosts, "lease": next((host for host, found in facts.found.items() if found["api_ready"]), ""), "dead": dead_runs(facts)}
