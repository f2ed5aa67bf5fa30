# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `gates` of _waves: waits for the gates, and decides whether a rolling procedure goes on."""

from __future__ import annotations

import os
import time
from dataclasses import asdict
from functools import partial
from typing import Any

from ansible import constants
from ansible.errors import AnsibleActionFail, AnsibleConnectionFailure
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import progress_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.gates import Gate, read_gate
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.progress import FRESH, Progress
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.rules import GATES, Rules
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates.waiting import Closed, wait_for
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.text import clean
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

OPTIONS = {
    "moment": {"type": "str", "choices": ["listed", "locked", "before", "after", "end"], "required": True},
    "hosts": {"type": "list", "elements": "str", "default": []},
    "completes": {"type": "bool", "default": True},
}
# As ssh exits.
UNREACHABLE = 255


class ActionModule(SecretAction):
    """Check mode waits for nothing: it tries the gates once for the whole run, and runs no command."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False}
        _validation, given = self.validate_argument_spec(argument_spec=OPTIONS)
        variables, moment, wave = task_vars or {}, given["moment"], plain(given["hosts"])
        rules, progress = Rules(**plain(variables["planned"].get("rules", {}))), Progress(**plain(progress_of(variables["hostvars"])))
        try:
            if moment == "listed":
                progress = Progress.start(rules, plain(variables["walk"]["visits"]["nodes"]), progress if variables.get("round") else None)
            elif moment == "locked":
                # A node that is out of service may be why a gate does not hold. The gates then wait until it is back, or a further node is to go.
                if not progress.awaited:
                    self._admit(rules, progress, variables)
            elif moment == "before":
                if not progress.only_returns(wave):
                    self._admit(rules, progress, variables)
                progress.began = time.time()
            elif moment == "after":
                progress.finish(rules, wave, given["completes"])
                if not (progress.awaited or self._task.check_mode):
                    self._wait(rules, progress, variables)
                progress.longest = max(progress.longest, time.time() - progress.began if progress.began else 0)
            else:
                result["stopped"] = stopped = progress.stopped(rules, PROCEDURES[self._templar.template(variables["procedure"])].playbook)
                said = f"{'Would stop' if self._task.check_mode else 'Stopped'} early: {stopped['reason']}. Not visited: {abridged(stopped['left'], 20)}."
                Display().display(f"{said}\nTo continue, {stopped['continue']}.", color=constants.COLOR_WARN)
        except Closed as closed:
            where = f"{moment} {abridged(wave, 5)}" if wave else "at the start"
            Display().display("\n".join(filter(None, [f"✗ {where}: {closed}", closed.output])), color=constants.COLOR_ERROR)
            reason = ". ".join(filter(None, [f"{where}: {closed}", progress.advice(rules)]))
            return {**result, "failed": True, "reason": reason, "msg": f"{closed}; see the messages above"}
        return {**result, "progress": asdict(progress)}

    def _admit(self, rules: Rules, progress: Progress, variables: dict[str, Any]) -> None:
        progress.stop_if_due(rules, time.time())
        is_due = not progress.began and not progress.held if self._task.check_mode else time.time() - progress.held > FRESH
        if is_due and not progress.halted:
            self._wait(rules, progress, variables)
            progress.stop_if_due(rules, time.time())

    def _wait(self, rules: Rules, progress: Progress, variables: dict[str, Any]) -> None:
        # Not an argument of the task, which callbacks get to see.
        items = plain(self._templar.template(variables.get(GATES)) or variables["hostvars"][rules.gates_of][GATES]) if rules.gates else []
        for gate in map(read_gate, items):
            attempt = partial(self._attempt, gate, variables, os.getppid())
            try:
                wait_for(gate, attempt, Display().display, Deadline(0 if self._task.check_mode else gate.timeout))
            except Closed as closed:
                if closed.is_wrong or not self._task.check_mode:
                    raise
                Display().display(f"The gate {gate.name} does not hold now, so the run would wait for it.\n{closed.output}", color=constants.COLOR_WARN)
        progress.held = time.time()

    def _attempt(self, gate: Gate, variables: dict[str, Any], parent: int, seconds: float) -> tuple[int, str]:
        # Ansible's workers outlive a run that is killed.
        if os.getppid() != parent:
            raise AnsibleActionFail("the run has ended")
        try:
            told = self.secretly("_gate_command", {"script": gate.script, "timeout": seconds, "reads_only": gate.is_wait}, variables)
        except AnsibleConnectionFailure as error:
            return UNREACHABLE, clean(str(error)).strip()
        except AnsibleActionFail as error:
            raise Closed(f"the gate {gate.name} cannot run", clean(str(error)), is_wrong=True) from None
        return told["status"], clean(told["output"])
