# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the result of a run to a file, as JSON. The logic is in plugin_utils/_output."""

from __future__ import annotations

DOCUMENTATION = r"""
name: result_file
type: aggregate
short_description: Write the result of a run as JSON
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Writes the status of a run, its changes, errors and warnings, the checks of C(verify) and the costs of a procedure to a file on the controller.
  - It also has the report of the playbook C(status).
  - The file is written when the run starts, with the status V(running), and again when it ends, also after a failure or Ctrl-C.
  - If the file cannot be written at the start, the run ends before its first task.
  - It works with every stdout callback. The page C(docs/operations/playbooks.md#the-result-as-json) describes the keys.
options:
  result_file:
    description: Path of the file, which is replaced. Without it, or if it is empty, no file is written.
    type: str
    env:
      - name: QUORUM_RESULT_FILE
    ini:
      - section: callback_result_file
        key: file
requirements:
  - enabled in the configuration, C(callbacks_enabled = quorum.kubeadm.result_file)
"""

import time
from pathlib import Path
from typing import Any

from ansible import constants, context
from ansible.module_utils.secrets import mask_secrets
from ansible.plugins.callback import CallbackBase

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import callback_events as events
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import with_commands
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output import outcomes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.journal import POINTS_UP
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.result import Result, Status, with_texts, write
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean

WARNING = "[WARNING]: "
ERROR = "[ERROR]: "
INTERRUPTED = "User interrupted execution"


class CallbackModule(CallbackBase):  # type: ignore[misc]  # the base class is untyped
    """Prints nothing, unless the file cannot be written."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "quorum.kubeadm.result_file"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self._began = time.monotonic()
        self._has_started = self._is_open = self._is_our_task = False
        self._of_status: dict[str, Any] = {}
        """The key that only the playbook `status` adds."""
        self._errors: list[str] = []
        """What Ansible has printed in red since the last result. If no further one comes, it is why the run has ended."""

    def set_options(self, *arguments: Any, **named: Any) -> None:
        super().set_options(*arguments, **named)
        self.disabled = not self.get_option("result_file")

    def _save(self, status: Status) -> bool:
        path = self.get_option("result_file")
        try:
            write(path, with_texts(self._result.document(status, time.monotonic() - self._began) | self._of_status, with_commands))
        except OSError as error:
            self._display.error(f"The result cannot be written to {path}: {error.strerror}. Set QUORUM_RESULT_FILE to a file in a writable directory.")
            return False
        return True

    def _printed(self, msg: str, color: str | None = None, *arguments: Any, **options: Any) -> None:
        text = clean(mask_secrets(msg))
        if isinstance(msg, events.TaskText):
            if self._is_our_task:
                self._result.output += text.split("\n")
                if color == constants.COLOR_ERROR:
                    self._result.journal.refuse(text)
        elif msg.startswith(WARNING):
            self._result.warnings.append(outcomes.without_excerpts(text, "").removeprefix(WARNING))
        elif color == constants.COLOR_ERROR and not POINTS_UP.search(msg):
            self._errors.append(outcomes.without_excerpts(text, "").removeprefix(ERROR))
        self._write(msg, color, *arguments, **options)

    def _exit(self) -> None:
        if self._is_open:
            self._result.fatal = self._errors
            self._save("interrupted" if INTERRUPTED in self._errors else "failed")

    def _ended(self, result: Any, status: outcomes.Status, ignored: bool = False) -> None:
        self._errors.clear()
        outcome = events.outcome_of(result, status, ignored)
        self._result.record(outcome)
        if outcome.task.runs("_verdict:status") and "report" in outcome.result:
            self._of_status = {"cluster": outcome.result["report"]}

    def v2_playbook_on_start(self, playbook: Any) -> None:
        if not self._has_started:
            self._has_started = True
            self._result = Result(Path(context.CLIARGS["args"][0]).name, bool(context.CLIARGS.get("check")))
            self._write = events.intercept(self._printed)
            events.at_exit(self._exit)
        # An earlier run's success must not outlive a run that is killed. Ansible would turn any exception into a warning.
        if not self._save("running"):
            raise SystemExit(1)
        self._is_open = True

    def v2_playbook_on_play_start(self, play: Any) -> None:
        self._result.journal.begin(events.one_line(play.get_name()), time.monotonic() - self._began)

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        if events.begins_wave(task):
            self._result.journal.begin(self._result.journal.phases[-1].name, time.monotonic() - self._began)
        self._is_our_task = events.task_of(task).action.startswith("quorum.kubeadm.")

    def v2_runner_on_ok(self, result: Any) -> None:
        self._ended(result, "ok")

    def v2_runner_on_skipped(self, result: Any) -> None:
        self._ended(result, "skipped")

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._ended(result, "failed", bool(ignore_errors))

    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._ended(result, "unreachable", bool(result.task.ignore_unreachable))

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._is_open = False
        self._save("failed" if any(stats.failures.values()) or self._result.journal.unreachable else "succeeded")
