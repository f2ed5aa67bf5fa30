# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _procedure_lease: lets the host return a borrowed Lease when `ansible-playbook` ends, in whatever way."""

from __future__ import annotations

import os
import signal
import threading
import time
from contextlib import suppress
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction

MODULE = "quorum.kubeadm._procedure_lease"
PAUSE = 0.2


def _hang_up_after(playbook: int) -> None:
    """End this process and its connection when the playbook's process is gone."""
    with suppress(OSError):
        while True:
            os.kill(playbook, 0)
            time.sleep(PAUSE)
    os.killpg(0, signal.SIGHUP)


class ActionModule(HostAction):
    """Ansible runs no task after a failed play or a kill, and the controller may vanish with it. The host sees a closed connection in all these cases."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        if boolean(self._task.args.get("until_exit", False)) and self._task.args.get("state") in ("borrowed", "kept") and not self._task.check_mode:
            # First, so that the Lease is never held without it, and the two do not share a temporary directory on the host.
            self._watch(task_vars)
        return {**result, **self._execute_module(MODULE, task_vars=task_vars)}

    def _watch(self, task_vars: dict[str, Any] | None) -> None:
        """Run the module in a process that outlives this task."""
        playbook = os.getppid()
        if os.fork():
            return
        try:
            os.setsid()
            signal.signal(signal.SIGHUP, signal.SIG_DFL)
            # Whoever reads the playbook's output must not wait for this process.
            for stream in range(3):
                os.dup2(os.open(os.devnull, os.O_RDWR), stream)
            threading.Thread(target=_hang_up_after, args=(playbook,), daemon=True).start()
            self._execute_module(MODULE, {**self._task.args, "state": "watched"}, task_vars=task_vars)
        finally:
            os._exit(0)
