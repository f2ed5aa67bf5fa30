# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows a run as its plan, one line for each phase, and its summary. The logic is in plugin_utils/_output."""

from __future__ import annotations

DOCUMENTATION = r"""
name: terminal
type: stdout
short_description: Show the plan, one line for each phase, and each error once
version_added: 0.4.0
author: Quorum contributors (@quorum)
description:
  - Shows the collection's playbooks as their plan, one line for each play that changed something or failed, and their summary.
  - Prints an error or a warning once, as text, with the hosts that had it.
  - On a terminal, a status line names the running task. Elsewhere, a task that takes long gets a line of its own.
  - Plays of other playbooks, and all plays with C(-v) or C(--step), are shown by the callback C(ansible.builtin.default), whose options apply to them.
extends_documentation_fragment:
  - ansible.builtin.default_callback
  - ansible.builtin.result_format_callback
options:
  all_plays:
    description: Show the plays of other playbooks in the same way as the collection's.
    type: bool
    default: false
    env:
      - name: QUORUM_TERMINAL_ALL_PLAYS
    ini:
      - section: callback_terminal
        key: all_plays
requirements:
  - set in the configuration, C(stdout_callback = quorum.kubeadm.terminal)
"""

import contextlib
import functools
import re
import threading
import time
from collections.abc import Callable, Mapping
from typing import Any

from ansible import constants, context
from ansible.plugins.callback.default import CallbackModule as Default
from ansible.utils import color as colors

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import callback_events as events
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import with_commands
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.screen import Screen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import COLLECTION, playbook_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.journal import POINTS_UP
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import Status, without_excerpts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.progress import Progress, Text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean, clean_but_colored, escaped

TICK = 0.25
# Ansible colors the empty line after each line of a diff, too.
EMPTY_END = re.compile(r"\n(?:\n|\x1b\[[0-9;]*m)*\Z")


def _or_default(method: Callable[..., None]) -> Callable[..., None]:
    """Run a method in the plays that this callback shows, and that of Ansible's default callback in the others."""

    @functools.wraps(method)
    def dispatch(self: CallbackModule, *arguments: Any, **named: Any) -> None:
        with self.lock:
            (method if self.is_compact else getattr(Default, method.__name__))(self, *arguments, **named)

    return dispatch


def _escaped_diff(diff: Any) -> Any:
    """Escape the texts of a diff before Ansible colors them. A structure is escaped when Ansible serializes it."""
    if isinstance(diff, list):
        return [_escaped_diff(one) for one in diff]
    return {key: escaped(value) if isinstance(value, str) else value for key, value in diff.items()} if isinstance(diff, Mapping) else {}


class CallbackModule(Default):  # type: ignore[misc]  # the base class is untyped
    """Events come from three threads: Ansible's main one, the one that reads from its workers, and the clock."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "quorum.kubeadm.terminal"

    def __init__(self) -> None:
        super().__init__()
        self.lock = threading.RLock()
        self.is_compact = False
        self._is_open = self._has_default_plays = self._is_intercepting = False
        self._began = time.monotonic()

    @property
    def _now(self) -> float:
        return time.monotonic() - self._began

    @property
    def _is_prompting(self) -> bool:
        return any(one.task.is_builtin("pause") for one in self._progress.running.values())

    def _shows(self, play: Any) -> bool:
        # The debugger and --step read from the terminal, and need the output of each task.
        is_interactive = context.CLIARGS.get("step") or constants.ENABLE_TASK_DEBUGGER or play.debugger or str(play.strategy).endswith("debug")
        return self._is_intercepting and not is_interactive and (self.get_option("all_plays") or events.is_ours(play))

    def _take_over(self) -> None:
        self._write = events.intercept(self._printed)
        self._screen = Screen(self._write, self.get_option("display_failed_stderr"))
        self._progress = Progress(self._screen.show, self._screen.width, bool(context.CLIARGS.get("check")), with_commands, playbook_of(context.CLIARGS))
        self._is_intercepting = True
        events.at_exit(self._exit)
        threading.Thread(target=self._keep_time, daemon=True).start()

    def _printed(self, msg: str, color: str | None = None, stderr: bool = False, *arguments: Any, **options: Any) -> None:
        """Anything that Ansible or a task prints."""
        with self.lock:
            is_error = color == constants.COLOR_ERROR
            text = without_excerpts(msg, f"{COLLECTION}/") if stderr and self.is_compact else msg
            if not self.is_compact or not self._is_open or self._is_prompting or arguments or options.get("log_only"):
                self._screen.status("")
                self._write(clean_but_colored(text) if colors.ANSIBLE_COLOR else clean(text), color, stderr, *arguments, **options)
            elif not (stderr and is_error and POINTS_UP.search(text)):
                self._progress.printed(Text(clean(text).removesuffix("\n"), "error" if is_error else "plain", color, stderr), self._now)

    def _keep_time(self) -> None:
        # Whoever reads the output may have gone.
        with contextlib.suppress(OSError, ValueError):
            while True:
                time.sleep(TICK)
                with self.lock:
                    if self.is_compact and self._is_open and not self._is_prompting:
                        is_live = self._screen.has_status_line
                        self._progress.tick(self._now, is_live)
                        self._screen.status(self._progress.status(self._now) if is_live else "")

    def _exit(self) -> None:
        with self.lock, contextlib.suppress(OSError):
            if self.is_compact and self._is_open:
                self._is_open = False
                self._progress.abort(self._now)
                self._screen.status("")

    def _pause(self) -> None:
        if self.is_compact:
            self._progress.pause(self._now)
            self._screen.status("")

    def _ended(self, result: Any, status: Status, ignored: bool = False) -> None:
        self._progress.ended(events.outcome_of(result, status, ignored), self._now)
        self._handle_warnings({"deprecations": result.result.get("deprecations")})

    def v2_playbook_on_start(self, playbook: Any) -> None:
        with self.lock:
            if not self._is_intercepting and not self._display.verbosity:
                self._take_over()
            # The first play may be refused before it starts.
            self.is_compact, self._is_open = any(self._shows(play) for play in playbook.get_plays()[:1]), True
            if not self.is_compact:
                super().v2_playbook_on_start(playbook)

    def v2_playbook_on_vars_prompt(self, *arguments: Any, **named: Any) -> None:
        with self.lock:
            self._pause()

    def v2_playbook_on_play_start(self, play: Any) -> None:
        with self.lock:
            if self._shows(play):
                self.is_compact = True
                self._progress.begin(events.one_line(play.get_name()), self._now, is_batch=bool(play.serial))
            else:
                self._pause()
                self.is_compact, self._has_default_plays = False, True
                super().v2_playbook_on_play_start(play)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        with self.lock:
            self._is_open = False
            if self._has_default_plays or not self.is_compact:
                self._pause()
                super().v2_playbook_on_stats(stats)
                return
            self._progress.finish(self._now, failed=bool(any(stats.failures.values()) or self._progress.journal.unreachable))
            setattr(stats, events.DURATIONS_SHOWN, True)

    @_or_default
    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        name, delegate = events.one_line(host.get_name()), task.delegate_to
        if events.begins_wave(task):
            self._progress.begin(self._progress.journal.phases[-1].name, self._now, is_batch=True)
        self._progress.started(name, events.task_of(task), events.one_line(delegate) if delegate and "{" not in delegate else name, self._now)
        if self._is_prompting:
            self._progress.flush(self._now)
            self._screen.status("")

    @_or_default
    def v2_runner_on_ok(self, result: Any) -> None:
        self._ended(result, "ok")

    @_or_default
    def v2_runner_on_skipped(self, result: Any) -> None:
        self._ended(result, "skipped")

    @_or_default
    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        self._ended(result, "failed", bool(ignore_errors))

    @_or_default
    def v2_runner_on_unreachable(self, result: Any) -> None:
        self._ended(result, "unreachable", bool(result.task.ignore_unreachable))

    @_or_default
    def v2_runner_retry(self, result: Any) -> None:
        self._progress.retried(result.host.get_name(), result.result["attempts"] + 1, result.result["retries"])

    @_or_default
    def v2_on_file_diff(self, result: Any) -> None:
        results = result.result["results"] if result.task.loop and "results" in result.result else [result.result]
        diffs = [self._get_diff(_escaped_diff(one["diff"])) for one in results if one.get("diff") and one.get("changed")]
        if text := EMPTY_END.sub("", clean_but_colored("".join(diffs))):
            self._progress.differs(events.outcome_of(result, "ok"), text, self._now)


def _silent(name: str) -> Callable[..., None]:
    def nothing(*arguments: Any, **named: Any) -> None:
        """The result of the whole task says it."""

    nothing.__name__ = name
    return _or_default(nothing)


# Every other event that the default callback prints.
for _name in vars(Default):
    if _name.startswith("v2_") and _name not in vars(CallbackModule):
        setattr(CallbackModule, _name, _silent(_name))
