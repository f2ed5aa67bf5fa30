# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the actions share that work on the controller alone, and how actions print, and read what hosts have registered."""

from __future__ import annotations

import functools
import os
import sys
from abc import abstractmethod
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, ClassVar

from ansible import constants, context
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.urls.logins import masked_message
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.callback_events import intercept
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output import commands, invocation

# The settings that Ansible takes as the defaults of its options.
CONFIGURED = {
    "remote_user": "DEFAULT_REMOTE_USER",
    "private_key_file": "DEFAULT_PRIVATE_KEY_FILE",
    "connection": "DEFAULT_TRANSPORT",
    "forks": "DEFAULT_FORKS",
    "become": "DEFAULT_BECOME",
    "become_method": "DEFAULT_BECOME_METHOD",
    "become_ask_pass": "DEFAULT_BECOME_ASK_PASS",
    "ask_pass": "DEFAULT_ASK_PASS",
    "ask_vault_pass": "DEFAULT_ASK_VAULT_PASS",
    "diff": "DIFF_ALWAYS",
}


class ControllerAction(ActionBase):  # type: ignore[misc]  # the base class is untyped
    """An action without a connection to any host: its arguments are checked against OPTIONS, an argument spec, and handed to `work`."""

    OPTIONS: ClassVar[Mapping[str, Any]] = {}
    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec=self.OPTIONS)
        if arguments.get("plan", {}) is None:
            # As an argument, the plan of all hosts would be copied several times, and sent back to Ansible's main process.
            if "planned" not in (task_vars or {}):
                raise AnsibleActionFail("missing required arguments: plan")
            arguments["plan"] = (task_vars or {})["planned"]["plan"]
        return {**result, **self.work(arguments, task_vars or {})}

    @abstractmethod
    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return what the task registers."""


def registered(task_vars: Mapping[str, Any], hosts: Iterable[str], variable: str, proof: str) -> dict[str, Any]:
    """Return what each host has in a variable, left out where the task was skipped, failed or did not reach it: then the result has no `proof`."""
    hostvars = task_vars["hostvars"]
    results = {host: stored(hostvars, host, variable) for host in hosts if host in hostvars}
    return {host: value for host, value in results.items() if isinstance(value, Mapping) and value.get(proof) is not None}


def with_commands(text: str) -> str:
    """A text whose commands have the inventory and the options of this run."""
    if not commands.has_command(text) or not context.CLIARGS.get("args"):
        return text
    configured = {option: getattr(constants, setting, None) for option, setting in CONFIGURED.items()}
    # The variable may have been set for this command alone.
    configured["inventory"] = None if "ANSIBLE_INVENTORY" in os.environ else constants.DEFAULT_HOST_LIST
    run = invocation.invocation(context.CLIARGS, configured, Path(__file__).parents[6], [*constants.COLLECTIONS_PATHS, *sys.path])
    return commands.completed(text, run)


@functools.cache
def complete_all_commands() -> None:
    """From now on, complete the commands in whatever Ansible prints, such as warnings and the errors of modules. Works with every callback."""
    # The type tells the callbacks what a task has printed.
    write = intercept(lambda msg, *arguments, **options: write(type(msg)(with_commands(msg)) if commands.is_ours(msg) else msg, *arguments, **options))


def print_lines(lines: Iterable[str], color: str | None = None) -> None:
    for line in lines:
        Display().display(with_commands(masked_message(line)), color=color)


def refuse(text: str, reason: str | int) -> dict[str, Any]:
    """Print a refusal, and return the failure that points to it. reason: a few words, or the number of problems."""
    # Printed, since Ansible shows the message of a failure twice, the second time as one line of JSON.
    print_lines([text], constants.COLOR_ERROR)
    if isinstance(reason, int):
        reason = f"{reason} problem{'s' if reason > 1 else ''}"
    return {"failed": True, "msg": f"{reason}; see the messages above"}
