# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One action plugin for a family of steps."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, ClassVar

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase


class StepAction(ActionBase):  # type: ignore[misc]  # the base class is untyped
    """Runs the action that the option `step` selects, with the task's other arguments.

    Import the steps at the top of the plugin's file: Ansible's main process then loads them once for all its forks.
    """

    STEPS: ClassVar[Mapping[str, type[ActionBase]]]

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        arguments = self._task.args
        name = str(arguments.get("step"))
        if name not in self.STEPS:
            raise AnsibleActionFail(f"step must be one of: {', '.join(self.STEPS)}")
        # A constructor would not pass on what Ansible's loader has set, such as the name for error messages.
        step = object.__new__(self.STEPS[name])
        vars(step).update(vars(self))
        self._task.args = {option: value for option, value in arguments.items() if option != "step"}
        try:
            result: dict[str, Any] = step.run(tmp, task_vars)
        finally:
            # Retries and callbacks read the step from the task.
            self._task.args = arguments
            step.cleanup()
        return result
