# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a run as a JSON document. docs/operations/playbooks.md#the-result-as-json describes its keys."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Mapping
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any, Literal

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.journal import Journal
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import Outcome, as_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import in_order

FORMAT = 1

Status = Literal["running", "succeeded", "failed", "interrupted"]


class Result:
    """Collects what the document says. It takes only named keys from the results of tasks, never a whole result."""

    def __init__(self, playbook: str, check_mode: bool) -> None:
        self.journal = Journal()
        self.output: list[str] = []
        self.warnings: list[str] = []
        self.fatal: list[str] = []
        """Errors outside any task."""
        self._head = {"format": FORMAT, "playbook": playbook, "check_mode": check_mode}
        self._started = datetime.now(UTC)
        self._checks: list[Any] = []
        self._causes: list[Any] = []
        self._costs: list[Any] = []
        self._corrections: list[Any] = []
        self._interruptions: list[Any] = []
        self._stopped: Any = None

    def record(self, outcome: Outcome) -> None:
        """A task has ended on a host."""
        self.journal.record(outcome)
        self.warnings += map(as_text, outcome.result.get("warnings") or ())
        if outcome.task.runs("_verdict:cluster") and not outcome.result.get("provisional"):
            self._checks += outcome.result.get("checks", [])
        if outcome.task.runs("_verdict:cluster", "_repair_round:diagnose"):
            self._causes = outcome.result.get("causes", [])
        if outcome.task.runs("procedure_report") and "cost" in outcome.result:
            self._costs.append(outcome.result["cost"])
        if outcome.task.runs("_waves:gates"):
            self._stopped = outcome.result.get("stopped", self._stopped)
        if outcome.task.runs("_plan:summary"):
            self._corrections += outcome.result.get("corrections", [])
        if outcome.task.runs("_plan:admission"):
            self._interruptions += outcome.result.get("interruptions", [])

    def document(self, status: Status, now: float) -> dict[str, Any]:
        """The document, `now` seconds after the start."""
        journal = self.journal
        journal.end(now)
        errors = [{"phase": note.phase, "task": note.task, "hosts": in_order(note.hosts), "message": note.text} for note in journal.errors]
        failed = {host for note in journal.errors if note.kind == "error" for host in note.hosts} if status != "succeeded" else set()
        return {
            **self._head,
            "status": status,
            "started": self._started.isoformat(timespec="seconds"),
            "ended": None if status == "running" else (self._started + timedelta(seconds=now)).isoformat(timespec="seconds"),
            "seconds": round(now, 1),
            "hosts": {
                "all": in_order(journal.hosts),
                "changed": in_order(journal.changed),
                "failed": in_order(failed),
                "unreachable": in_order(host for note in journal.errors if note.kind == "unreachable" for host in note.hosts),
            },
            "phases": [
                {
                    "name": phase.name,
                    "seconds": round(phase.ended - phase.began, 1),
                    "hosts": in_order(phase.hosts),
                    "changes": [{"task": task, "hosts": in_order(hosts)} for task, hosts in phase.changes.items()],
                    "failed": phase.failed,
                }
                for phase in journal.phases
                if phase.hosts or phase.changes or phase.failed
            ],
            "errors": errors + [{"phase": None, "task": None, "hosts": [], "message": message} for message in self.fatal],
            "warnings": list(dict.fromkeys(self.warnings)),
            "output": self.output,
            "corrections": self._corrections,
            "interruptions": self._interruptions,
            "checks": self._checks,
            "causes": self._causes,
            "costs": self._costs,
            "stopped": self._stopped,
        }


def with_texts(value: Any, change: Callable[[str], str]) -> Any:
    """A document in which every text is changed."""
    if isinstance(value, Mapping):
        return {key: with_texts(inner, change) for key, inner in value.items()}
    if isinstance(value, (list, tuple)):
        return [with_texts(inner, change) for inner in value]
    return change(value) if isinstance(value, str) else value


def write(path: str, document: dict[str, Any]) -> None:
    """Replace a file in one step, so that a reader never sees half of it. Raise OSError if that is not possible."""
    target = Path(os.path.expanduser(path)).resolve()
    if target.exists() and not target.is_file():
        raise OSError(0, "It is not a regular file")
    with atomic.writing(target, temporary=atomic.unique()) as file:
        file.write(json.dumps(document, indent=2).encode() + b"\n")
