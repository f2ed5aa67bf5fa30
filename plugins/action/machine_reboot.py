# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of machine_reboot: ansible.builtin.reboot, where a command on the controller can do the reboot itself."""

from __future__ import annotations

import contextlib
import subprocess
import time
from datetime import datetime, timezone
from typing import Any

from ansible.errors import AnsibleError
from ansible.plugins.action.reboot import ActionModule as Reboot

from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.shutdown.program import SERVED_UNTIL

OPTIONS = {
    "command": {"type": "list", "elements": "str", "required": True},
    "boot_time_command": {"type": "str", "default": Reboot.DEFAULT_BOOT_TIME_COMMAND},
    "reboot_timeout": {"type": "int", "required": True},
}


class ActionModule(Reboot):  # type: ignore[misc]  # the base class is untyped
    """All but the command is Ansible's own: above all its wait for another boot, which outlives connections that break."""

    _VALID_ARGS = frozenset(OPTIONS)
    _began = 0.0

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        _validation, arguments = self.validate_argument_spec(argument_spec=OPTIONS)
        self._task.args.update(arguments)
        result: dict[str, Any] = super().run(tmp, task_vars)
        if self._began and result.get("rebooted") and not result.get("failed"):
            result["down"] = [self._served_until(), time.time()]
        return result

    def _served_until(self) -> float:
        """By the controller's clock. Without a record of this shutdown, nothing is known to have served after the command."""
        with contextlib.suppress(AnsibleError, ValueError):
            now, recorded = map(float, self._low_level_execute_command(f"date +%s.%N; cat /{SERVED_UNTIL}")["stdout"].split()[-2:])
            return max(self._began, time.time() - max(0.0, now - recorded))
        return self._began

    def perform_reboot(self, task_vars: dict[str, Any], distribution: dict[str, Any]) -> dict[str, Any]:
        """Run the command, where there is one, and tell whether the reboot has begun."""
        command, self._began = self._task.args["command"], time.time()
        if not command:
            result: dict[str, Any] = super().perform_reboot(task_vars, distribution)
            return result
        begun = {"start": datetime.now(timezone.utc), "failed": False}
        try:
            subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True, timeout=self._task.args["reboot_timeout"])
        except (OSError, subprocess.SubprocessError) as error:
            said = str(getattr(error, "stderr", None) or "").strip()
            return {**begun, "failed": True, "rebooted": False, "msg": ": ".join(filter(None, ["The machine could not be rebooted", str(error), said]))}
        # One that was kept open to a machine that lost its power would be waited for until SSH gives it up.
        self._connection.reset()
        return begun
