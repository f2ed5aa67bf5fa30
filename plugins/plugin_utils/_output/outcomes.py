# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a task came to on one host, in the words that a person needs."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, Literal, NamedTuple

import yaml

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean, without_repeated_logs

HIDDEN = "The details are hidden, because the task has no_log."
# Of a command's output, the end says why it failed.
LAST_LINES = 20
PREAMBLE = re.compile(r"^(?:(?:Task|Module|Action) failed: )+")
# What Ansible adds to an error: where it is written, and the numbered lines there.
EXCERPT = r"\n*Origin: {directory}[^\n]*(?:\n\n(?: *[0-9]+(?: [^\n]*)?\n)+(?: +(?:\^[^\n]*|column [0-9]+ \^))?)?"

Status = Literal["ok", "skipped", "failed", "unreachable"]


class Task(NamedTuple):
    """A task, as far as the output depends on it."""

    name: str
    action: str = ""
    """The full name, such as ansible.builtin.command."""
    once: bool = False
    step: str = ""
    """The option of that name."""

    def runs(self, *names: str) -> bool:
        """Whether it runs one of these modules of the collection. `_plan:make` names only one step of a module."""
        return any(f"quorum.kubeadm.{name}" in (self.action, f"{self.action}:{self.step}") for name in names)

    def is_builtin(self, *names: str) -> bool:
        """Whether it runs one of these actions of Ansible."""
        return self.action.removeprefix("ansible.builtin.").removeprefix("ansible.legacy.") in names


class Outcome(NamedTuple):
    """The result of a task on a host."""

    host: str
    task: Task
    status: Status = "ok"
    changed: bool = False
    ignored: bool = False
    result: Mapping[str, Any] = {}
    """As Ansible shows it, so without what no_log hides."""
    delegate: str = ""
    address: str = ""

    @property
    def machine(self) -> str:
        """The host that the task has connected to."""
        return self.delegate or self.host


def as_text(value: Any) -> str:
    """A message of any type: text as it is, a list of texts as lines, and anything else as YAML."""
    if isinstance(value, list) and value and all(isinstance(line, str) for line in value):
        value = "\n".join(value)
    if isinstance(value, (Mapping, list)):
        value = yaml.safe_dump(_plain(value), allow_unicode=True, sort_keys=False, width=1000)
    return without_repeated_logs(clean(str(value))).rstrip().lstrip("\n")


def _plain(value: Any) -> Any:
    if isinstance(value, Mapping):
        return {str(key): _plain(inner) for key, inner in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(inner) for inner in value]
    return value if value is None or type(value) in (bool, int, float) else str(value)


def _failed_items(result: Mapping[str, Any]) -> list[Mapping[str, Any]]:
    items = result.get("results")
    # A failed item has only `exception`.
    return [one for one in items if isinstance(one, Mapping) and any(map(one.get, ("failed", "unreachable", "exception")))] if isinstance(items, list) else []


def causes(result: Mapping[str, Any]) -> list[str]:
    """The messages in a failure that a later task may quote."""
    return [as_text(one["msg"]) for one in (result, *_failed_items(result)) if one.get("msg")]


def why(result: Mapping[str, Any]) -> str:
    """Why a task has failed: its message, and the end of what its command has printed. Of a loop, that of each item, once."""
    if "censored" in result:
        return HIDDEN
    if items := _failed_items(result):
        labels: dict[str, list[str]] = {}
        for one in items:
            # An item may be a whole structure; then only its label is meant to be shown.
            label = one.get("_ansible_item_label", one.get(one.get("ansible_loop_var", "item")))
            labels.setdefault(why(one), []).extend([clean(str(label))] if isinstance(label, (str, int)) else [])
        return "\n".join(f"{', '.join(names)}: {text}" if names else text for text, names in labels.items())
    message = PREAMBLE.sub("", as_text(result.get("msg") or result.get("reason") or ""))
    parts = [message, as_text(result.get("failures") or "")]
    if result.get("rc") and "cmd" in result:
        parts[0] = f"{'The command failed' if 'non-zero return code' in message or not message else message.rstrip('.')} (exit status {result['rc']})."
    if isinstance(result.get("assertion"), str) and message == "Assertion failed":
        parts[0] = f"{message}: {as_text(result['assertion'])}"
    output = next((text for key in ("stderr", "module_stderr", "stdout", "module_stdout") if (text := as_text(result.get(key) or ""))), "")
    if output not in message:
        lines = output.splitlines()
        parts += [f"({len(lines) - LAST_LINES} earlier lines are left out)"] * (len(lines) > LAST_LINES) + lines[-LAST_LINES:]
    if isinstance(result.get("attempts"), int) and result["attempts"] > 1:
        parts.append(f"Gave up after {result['attempts']} attempts.")
    return "\n".join(filter(None, parts)) or "The task failed without a message."


def debugged(result: Mapping[str, Any]) -> str:
    """What a debug task shows: its message or its variable, and of a loop those of all items."""
    if "censored" in result:
        return ""
    if isinstance(items := result.get("results"), list) and all(isinstance(one, Mapping) and ("ansible_loop_var" in one or "censored" in one) for one in items):
        return "\n".join(filter(None, (debugged(one) for one in items if not one.get("skipped") and "skip_reason" not in one)))
    if "msg" in result:
        return as_text(result["msg"])
    own = ("changed", "failed", "skipped", "warnings", "deprecations", "ansible_loop_var", result.get("ansible_loop_var"))
    return as_text({key: value for key, value in result.items() if key not in own and not key.startswith("_ansible_")})


def without_excerpts(message: str, directory: str) -> str:
    """One of Ansible's own errors or warnings, without the lines that it quotes from files below a directory."""
    return re.sub(EXCERPT.format(directory=re.escape(directory)), "", message).rstrip()
