# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ansible's plays, tasks and results, as the package _terminal takes them."""

from __future__ import annotations

import atexit
import os
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.invocation import COLLECTION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.outcomes import Outcome, Status, Task
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean

# The attribute of Ansible's statistics by which the callback terminal tells the callback phases that the durations are on the screen.
DURATIONS_SHOWN = "quorum_durations_shown"


class TaskText(str):
    """Text that a task has printed, as opposed to Ansible or a callback."""

    __slots__ = ()


def is_ours(play: Any) -> bool:
    """Whether a play is written in one of the collection's playbooks."""
    file = play.get_path().rpartition(":")[0]  # an ad hoc command has none
    return bool(file) and Path(file).resolve().is_relative_to(COLLECTION / "playbooks")


def one_line(name: object) -> str:
    """A name, which may be made of what a node has said."""
    return " ".join(clean(str(name)).split())


def task_of(task: Any) -> Task:
    """A task, named without its role and without the prefix of its file, as in `Enter | Drain the node`."""
    # Most modules of the collection resolve to the same action plugin.
    action = task.action if str(task.action).startswith("quorum.kubeadm.") else task.resolved_action or task.action
    name = re.sub(r"^[\w-]+ \| ", "", one_line(task.name or task.action))
    return Task(name, str(action), task.run_once is True, str(task.args.get("step", "")))


def begins_wave(task: Any) -> bool:
    """Whether a task is the first of a wave or of a round of a repair, which is a phase of its own within its batch."""
    return task_of(task).runs("_waves:next", "_repair_round:diagnose")


def outcome_of(result: Any, status: Status, ignored: bool = False) -> Outcome:
    """The result of a task on a host."""
    host, delegate = result.host.get_name(), result.task.delegate_to
    # A loop delegates each item, and leaves the template here.
    delegate = one_line(delegate) if delegate and delegate != host and "{" not in delegate else ""
    address = "" if delegate else str(result.host.vars.get("ansible_host", ""))
    return Outcome(one_line(host), task_of(result.task), status, bool(result.result.get("changed")), ignored, result.result, delegate, address)


def intercept(handle: Callable[..., None]) -> Callable[..., None]:
    """Have `handle` called instead of Display.display in this process, and return what it replaces.

    Ansible has no event for what actions print: their processes send it to this method. It arrives as TaskText.
    """
    display, pid = Display(), os.getpid()
    replaced: Callable[..., None] = display.display

    def intercepted(msg: str, *arguments: Any, **options: Any) -> None:
        if os.getpid() == pid:
            handle(msg, *arguments, **options)
        else:
            replaced(TaskText(msg), *arguments, **options)

    display.display = intercepted
    return replaced


def at_exit(handle: Callable[[], None]) -> None:
    """Call `handle` when this process exits. Ansible has no event for an error outside a task, or for Ctrl-C."""
    pid = os.getpid()
    atexit.register(lambda: handle() if os.getpid() == pid else None)
