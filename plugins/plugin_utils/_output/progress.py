# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the terminal shows, and when: a line for each phase that changed something or failed, what tasks have said, and what the run is waiting for."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Literal, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.commands import KUBECTL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.journal import SEE_ABOVE, Journal, Note, Phase
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import Outcome, Task
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clock, condensed, counted, duration, host_list
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

# Seconds for which output is held back, so that it follows the line of its phase and other hosts can join it; and the most that it waits for slow hosts.
HOLD, HOLD_AT_MOST = 3.0, 30.0
# Without a status line: the seconds after which a running task gets a line, and the longest silence.
WAITS, SILENCE = (20.0, 60.0, 180.0), 300.0
# A phase with more changes only counts them, except in check mode.
LISTED_CHANGES = 3
AGAIN = "Correct this, and run the same command again."
SAYS_AGAIN = re.compile(r"same command again|again with the same options")
HAS_ADVICE = re.compile(r" -e \w|(?:[Rr]un |ansible-playbook )quorum\.kubeadm\.")
WHERE_KUBECTL = "Run kubectl as root on a control plane."
MARGIN = " " * 9

Style = Literal["plain", "changed", "ok", "warning", "error", "faint"]


class Text(NamedTuple):
    """One or more lines of output."""

    text: str
    style: Style = "plain"
    color: str | None = None
    """The color that a task has chosen itself."""
    stderr: bool = False
    verbatim: bool = False


@dataclass
class Running:
    """A task that a host has not finished."""

    task: Task
    machine: str
    since: float
    attempt: str = ""


class Progress:
    """Is told the events of a run, and calls `show` with what to print. Times are seconds since the start of the run."""

    def __init__(
        self, show: Callable[[list[Text]], None], width: int = 100, check_mode: bool = False, complete: Callable[[str], str] = str, playbook: str = ""
    ) -> None:
        """`complete` gives the commands in a text the options of the run. `playbook`: its name, if it is one of the collection."""
        self.journal = Journal()
        self.running: dict[str, Running] = {}
        self._show, self._width, self._check_mode = show, width, check_mode
        self._complete = complete
        self._again = f"Correct this, and run `ansible-playbook quorum.kubeadm.{playbook}` again with the same options." if playbook in PROCEDURES else AGAIN
        self._phase: Phase | None = None
        self._held: list[Text | Note] = []
        self._held_since = self._last_held = self._last_shown = 0.0
        self._shown: dict[Note, int] = {}
        self._errors_shown: set[str] = set()
        self._waits: dict[str, int] = {}
        self._after_text = self._after_block = self._has_shown = self._names_kubectl = False

    def begin(self, name: str, now: float, is_batch: bool = False) -> None:
        """A play, or a batch of one, begins."""
        self.pause(now)
        self.journal.begin(name, now, is_batch)
        self._phase = self.journal.phases[-1]

    def started(self, host: str, task: Task, machine: str, now: float) -> None:
        """A host begins a task."""
        self.running[host] = Running(task, machine, now)

    def retried(self, host: str, attempt: int, attempts: int) -> None:
        """A task with `until` tries again."""
        if host in self.running:
            self.running[host].attempt = f", attempt {attempt} of {attempts}"

    def ended(self, outcome: Outcome, now: float) -> None:
        """A host has finished a task."""
        self.running.pop(outcome.host, None)
        for note in self.journal.record(outcome):
            self._hold(note, now)

    def differs(self, outcome: Outcome, diff: str, now: float) -> None:
        """A task has a diff to show."""
        self._hold(self.journal.note("diff", outcome, diff), now)

    def printed(self, text: Text, now: float) -> None:
        """A task or Ansible prints something."""
        if text.style == "error":
            self.journal.refuse(text.text)
        self._hold(text, now)

    def tick(self, now: float, has_status_line: bool) -> None:
        """Time passes."""
        tasks = {one.task.name for one in self.running.values()}
        may_grow = any(isinstance(one, Note) and one.task in tasks for one in self._held)
        is_urgent = now - self._held_since >= HOLD_AT_MOST and any(isinstance(one, Text) or one not in self._shown for one in self._held)
        # A task that reports its progress never pauses for that long.
        since = self._held_since if all(isinstance(one, Text) for one in self._held) else self._last_held
        if self._held and (is_urgent or (now - since >= HOLD and not may_grow)):
            self.flush(now)
        if not has_status_line and self._phase and (name := self._overdue(now)) is not None:
            self._print([Text(f"{clock(now):>5}  … {self._waiting_for(now, name)}", "faint")], now)

    def status(self, now: float) -> str:
        """What the run is doing, in one line."""
        return f"{clock(now):>5}  … {self._waiting_for(now)}" if self._phase else ""

    def flush(self, now: float) -> None:
        """Print what is held back."""
        held, self._held = self._held, []
        texts: list[Text] = []
        for one in held:
            new = list(self._texts_of(one)) if isinstance(one, Note) else [one]
            stands_apart = isinstance(one, Note) and one.kind not in ("warning", "message")
            if new:
                texts += [Text("")] * (bool(texts or self._after_text) and (stands_apart or self._after_block)) + new
                self._after_block = stands_apart
        if texts:
            self._print([*[Text("")] * (not self._after_text and self._has_shown), *texts], now, is_text=True)

    def pause(self, now: float) -> None:
        """End the current phase, and print all that there is."""
        phase, self._phase = self._phase, None
        self.journal.end(now)
        self.running.clear()
        self._waits.clear()
        if phase and (phase.changes or phase.failed):
            self._print(list(self._lines_of(phase)), now)
        self.flush(now)
        # The text of the next phase is a new paragraph, even without a line between them.
        self._after_block = True

    def finish(self, now: float, failed: bool) -> None:
        """The run has reached its end."""
        self.pause(now)
        journal = self.journal
        changed = f"{len(journal.changed) or 'none'} {'would change' if self._check_mode else 'changed'}"
        parts = [f"{counted(len(journal.hosts), 'host')}, {changed}"]
        if failed:
            for kind, words in (("error", "failed"), ("unreachable", "unreachable")):
                if hosts := [host for note in journal.errors if note.kind == kind for host in note.hosts]:
                    parts.append(f"{words}: {host_list(hosts, 60)}")
            # A host that is lost, or a task that fails outside a visit, ends the run before any task can say this. A refusal has its own advice.
            has_begun = journal.changed or journal.unreachable
            if not any(note.is_printed or SAYS_AGAIN.search(note.text) or (HAS_ADVICE.search(note.text) and not has_begun) for note in journal.errors):
                self._print([Text(""), Text(self._again)], now, is_text=True)
        if self._names_kubectl:
            self._print([Text(""), Text(WHERE_KUBECTL)], now, is_text=True)
        ending = Text(f"{'Failed after' if failed else 'Finished in'} {clock(now)}: {'; '.join(parts)}.", "error" if failed else "plain")
        self._print([*[Text("")] * (not self._after_text), ending], now)

    def abort(self, now: float) -> None:
        """Ansible exits before the end of the run: after an error of its own, or Ctrl-C."""
        during = f", during: {self._waiting_for(now)}" if self.running else "."
        if self._phase and self.running:
            self._phase.failed = True
        self.pause(now)
        if self.journal.phases:
            self._print([Text(f"Stopped after {clock(now)}{during}", "error")], now)

    def _hold(self, one: Text | Note, now: float) -> None:
        if not self._held:
            self._held_since = now
        self._last_held = now
        if isinstance(one, Text) or one not in self._held:
            self._held.append(one)

    def _print(self, texts: list[Text], now: float, is_text: bool = False) -> None:
        """Print lines of progress, or text; an empty line separates one from the other."""
        if is_text:
            texts = [one if one.verbatim else one._replace(text=self._complete(condensed(one.text, self.journal.hosts))) for one in texts]
            self._names_kubectl |= any(KUBECTL in one.text for one in texts)
        if texts:
            self._show([*[Text("")] * (self._after_text and not is_text), *texts])
            self._after_text, self._has_shown, self._last_shown = is_text, True, now

    def _lines_of(self, phase: Phase) -> Iterator[Text]:
        style: Style
        if phase.failed:
            style, hosts, what = "error", phase.failed_hosts, "failed" if phase.failed_hosts else ""
        else:
            style, hosts = "changed", {host for changed in phase.changes.values() for host in changed}
            what = f"{len(phase.changes)} to change" if self._check_mode else counted(len(phase.changes), "change")
        start = f"{clock(phase.ended):>5}  {'✗' if phase.failed else '✓'} {phase.name:<{min(50, self._width - 38)}} {duration(phase.ended - phase.began):>6}  "
        names = host_list(hosts, self._width - len(start) - len(what) - 2) if hosts else ""
        yield Text((start + ": ".join(filter(None, (names, what)))).rstrip(), style, verbatim=True)
        # Each visit to a node has the same changes, and after a failure they would stand before the error.
        if self._check_mode or (len(phase.changes) <= LISTED_CHANGES and not phase.is_batch and not phase.failed):
            for task, changed in phase.changes.items():
                who = "" if set(changed) == hosts else host_list(changed, 30)
                label = f"{who} would run".lstrip() if self._check_mode else who
                yield Text(f"{MARGIN}  {label}: {task}" if label else f"{MARGIN}  {task}", "faint")

    def _texts_of(self, note: Note) -> Iterator[Text]:
        """What is new in a note."""
        before = self._shown.get(note)
        self._shown[note] = len(note.hosts)
        hosts = note.hosts[before or 0 :]
        if note.is_printed or not note.text or (before is not None and (not hosts or note.kind == "warning")):
            return
        who = f"{host_list(hosts, 60)}: " if hosts else ""
        # A rescue, or the next task, often meets the same error.
        is_new = before is None and not (note.kind == "error" and note.text in self._errors_shown)
        if note.kind == "error":
            self._errors_shown.add(note.text)
        text = note.text if is_new else SEE_ABOVE
        if note.varies and len(hosts) > 1 and is_new:
            text += f"\n(The message of {hosts[0]}; the others differ only in name or address.)"
        if note.kind == "warning":
            yield Text(f"[WARNING]: {who}{text}", "warning", stderr=True)
        elif note.kind == "message":
            yield Text(f"{who}{note.task}:\n{textwrap.indent(text, '  ')}" if "\n" in text and hosts else f"{who}{text}")
        elif note.kind == "diff":
            yield Text(f"{who}{note.task}", "changed")
            yield Text(text, verbatim=True)
        else:
            heading = f"✗ {who}{'unreachable during: ' if note.kind == 'unreachable' else ''}{note.task}"
            yield Text(f"{heading}: {text}" if text == SEE_ABOVE else f"{heading}\n{textwrap.indent(text, '  ')}", "error")

    def _overdue(self, now: float) -> str | None:
        """The name of a task that has run long enough for another line; empty if only the silence is too long."""
        for one in self.running.values():
            told = self._waits.get(one.task.name, 0)
            if told < len(WAITS) and now - one.since >= WAITS[told]:
                self._waits[one.task.name] = told + 1
                return one.task.name
        return "" if now - self._last_shown >= SILENCE else None

    def _waiting_for(self, now: float, name: str = "") -> str:
        """A task, by default the one that has run longest, with the hosts that are still in it."""
        running = [one for one in self.running.values() if name in ("", one.task.name)]
        if not running:
            return self._phase.name if self._phase else ""
        oldest = min(running, key=lambda one: one.since)
        hosts = host_list((one.machine for one in running if one.task.name == oldest.task.name), 24)
        waited = f" ({duration(now - oldest.since)}{oldest.attempt})" if now - oldest.since >= 2 else ""
        return f"{hosts}: {oldest.task.name}{waited}"
