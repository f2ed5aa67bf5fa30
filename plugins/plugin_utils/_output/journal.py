# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has happened in a run: its phases, and each error, warning and message once, with the hosts that had it."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Literal

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import HIDDEN, Outcome, as_text, causes, debugged, why

Kind = Literal["error", "unreachable", "warning", "message", "diff"]
SEE_ABOVE = "see above"
# How an action fails after it has printed why.
POINTS_UP = re.compile(r"; (?:see the messages|the lines) above")
# A shorter message may be part of another one by chance.
SHORTEST_QUOTE = 12
# Actions that only look at variables.
BOOKKEEPING = ("add_host", "assert", "debug", "fail", "group_by", "include_role", "include_tasks", "include_vars", "set_fact", "validate_argument_spec")
# Their warnings are about the cluster, whichever control plane has asked it.
OF_THE_CLUSTER = ("apply_manifests", "_plan:admission", "_addons", "_admission_rules", "_dns_and_api", "_drill_access")


@dataclass
class Phase:
    """A play, one batch of a play with `serial`, or a wave."""

    name: str
    began: float
    is_batch: bool = False
    ended: float = 0.0
    hosts: set[str] = field(default_factory=set)
    """Those on which a task has done more than look at variables."""
    changes: dict[str, list[str]] = field(default_factory=dict)
    """The hosts that each task has changed."""
    failed: bool = False
    failed_hosts: set[str] = field(default_factory=set)


@dataclass(eq=False)
class Note:
    """Something that one or more hosts have said."""

    kind: Kind
    task: str
    phase: str
    text: str
    """As the first host has said it; the others may have their own name or address in it."""
    hosts: list[str] = field(default_factory=list)
    """Empty for a task that runs once on the controller."""
    varies: bool = False
    is_printed: bool = False
    """Whether the task has printed the text itself."""


def _on_controller(outcome: Outcome) -> bool:
    return outcome.task.once and not outcome.delegate and outcome.task.is_builtin(*BOOKKEEPING)


def _anonymous(text: str, outcome: Outcome) -> str:
    """A text without the name and address of its host, so that it is the same for all hosts."""
    for name in (outcome.address, outcome.machine, outcome.host):
        if name and name in text:
            text = re.sub(rf"(?<![\w.-]){re.escape(name)}(?![\w-]|\.\w)", "\0", text)
    # The source port of a connection, as in `read tcp 10.0.0.1:43210->10.0.0.2:6443`.
    return re.sub(r":[0-9]+->", "->", text)


def _without_host(text: str, host: str) -> str:
    """A text without the name that it begins with for Ansible's own callback, if that is the host's, with or without its domain."""
    name, _colon, rest = text.partition(": ")
    shorter, longer = sorted((f"{name.lower()}.", f"{host.lower()}."), key=len)
    return rest if rest and " " not in name and longer.startswith(shorter) else text


class Journal:
    """Is told the events of a run in their order. Times are seconds since its start."""

    def __init__(self) -> None:
        self.phases: list[Phase] = []
        self.notes: dict[tuple[Kind, str, str], Note] = {}
        self.hosts: set[str] = set()
        self.unreachable: set[str] = set()
        """The hosts that Ansible has dropped; clear_host_errors brings them back."""
        self._refusal: list[str] = []
        self._printed: set[str] = set()
        self._causes: dict[str, dict[str, Phase]] = {}
        self._hidden: dict[str, Note] = {}

    def begin(self, name: str, now: float, is_batch: bool = False) -> None:
        """A phase begins."""
        self.end(now)
        self.phases.append(Phase(name, now, is_batch))

    def end(self, now: float) -> None:
        """The current phase ends."""
        if self.phases and not self.phases[-1].ended:
            self.phases[-1].ended = now

    def refuse(self, text: str) -> None:
        """A task has printed an error; its failure follows."""
        self._refusal.append(text)
        self._printed.add(text)

    @property
    def errors(self) -> list[Note]:
        """The failures that were not ignored, each once."""
        return [note for note in self.notes.values() if note.kind in ("error", "unreachable") and note.text != SEE_ABOVE]

    @property
    def changed(self) -> set[str]:
        """The hosts on which a task has reported a change."""
        return {host for phase in self.phases for hosts in phase.changes.values() for host in hosts}

    def record(self, outcome: Outcome) -> list[Note]:
        """A task has ended on a host. Return the notes that this has made, or added the host to."""
        phase, task = self.phases[-1], outcome.task
        self.hosts.add(outcome.host)
        host = outcome.machine if task.once else outcome.host
        self.unreachable.discard(outcome.host)
        if outcome.status != "skipped" and not task.is_builtin(*BOOKKEEPING):
            phase.hosts.add(host)
        # A command that fails always reports a change; undelete does so only if it has written objects.
        if outcome.changed and (outcome.status == "ok" or outcome.ignored or task.runs("_undelete")):
            phase.changes.setdefault(task.name, []).append(host)
            self.hosts.add(host)
        notes = [self.note("warning", outcome, as_text(text)) for text in outcome.result.get("warnings") or ()]
        if outcome.status == "unreachable":
            notes.append(self._unreachable(outcome))
        elif outcome.status == "failed" and not outcome.ignored:
            notes += self._failed(outcome)
        elif outcome.status == "ok" and task.is_builtin("debug") and (text := debugged(outcome.result)):
            notes.append(self.note("message", outcome, self._without_quotes(text, outcome)))
        self._refusal.clear()
        return notes

    def note(self, kind: Kind, outcome: Outcome, text: str) -> Note:
        """Add a host to the note with this text."""
        host = outcome.machine if outcome.task.once or outcome.status == "unreachable" else outcome.host
        of_no_host = outcome.task.runs(*OF_THE_CLUSTER) or (outcome.task.once and not outcome.delegate)
        is_general = _on_controller(outcome) or (kind == "warning" and of_no_host and outcome.status != "unreachable")
        if not is_general and (kind == "warning" or (kind == "message" and "\n" not in text)):
            text = _without_host(text, host)
        # A warning or a lost connection is the same whichever task has met it.
        key = (kind, "" if kind in ("warning", "unreachable") else outcome.task.name, text if kind in ("diff", "message") else _anonymous(text, outcome))
        note = self.notes.setdefault(key, Note(kind, outcome.task.name, self.phases[-1].name, text))
        note.varies |= text != note.text
        if not is_general and host not in note.hosts:
            note.hosts.append(host)
        return note

    def _unreachable(self, outcome: Outcome) -> Note:
        self._remember(outcome)
        # The rolling procedures ignore it in order to reach their last play, and fail later.
        if outcome.ignored:
            return self.note("warning", outcome, f"unreachable: {why(outcome.result)}")
        self.unreachable.add(outcome.host)
        self.phases[-1].failed = True
        self.phases[-1].failed_hosts.add(outcome.machine)
        return self.note("unreachable", outcome, why(outcome.result))

    def _failed(self, outcome: Outcome) -> list[Note]:
        phase, text = self.phases[-1], why(outcome.result)
        phase.failed = True
        if self._refusal and POINTS_UP.search(text):
            refusal = self.note("error", outcome, "\n".join(self._refusal))
            refusal.hosts, refusal.is_printed = [], True
            return [refusal]
        if not _on_controller(outcome):
            phase.failed_hosts.add(outcome.machine if outcome.task.once else outcome.host)
        if outcome.task.is_builtin("fail", "assert"):
            self._reveal(outcome.host)
            if self._causes.get(outcome.host, {}).get(as_text(outcome.result.get("msg"))) is phase:
                return []
            text = self._without_quotes(text, outcome)
        self._remember(outcome)
        note = self.note("error", outcome, text)
        note.is_printed |= text in self._printed
        if text == HIDDEN:
            self._hidden[outcome.host] = note
        return [note]

    def _reveal(self, host: str) -> None:
        """A rescue says what no_log has hidden, so the hidden error is no longer needed."""
        hidden = self._hidden.pop(host, None)
        if hidden and hidden.phase == self.phases[-1].name:
            hidden.hosts = [other for other in hidden.hosts if other != host and len(hidden.hosts) > 1]
            if not hidden.hosts:
                hidden.text = ""
                self.notes = {key: note for key, note in self.notes.items() if note is not hidden}

    def _remember(self, outcome: Outcome) -> None:
        self._causes.setdefault(outcome.host, {}).update(dict.fromkeys(causes(outcome.result), self.phases[-1]))

    def _without_quotes(self, text: str, outcome: Outcome) -> str:
        """A text without the earlier errors that it repeats."""
        hosts = self._causes if outcome.task.once else [outcome.host]
        for cause in sorted({cause for host in hosts for cause in self._causes.get(host, ())}, key=len, reverse=True):
            if cause == text or len(cause) >= SHORTEST_QUOTE:
                text = text.replace(cause, SEE_ABOVE)
        return text
