# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `power_off` of _repair_round."""

from __future__ import annotations

import os
from typing import Any, ClassVar

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.power_off import commands
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.dead_workers import COMMAND, IS_OFF


class ActionModule(ControllerAction):
    """In check mode it only validates the commands."""

    OPTIONS: ClassVar = {"hosts": {"type": "list", "elements": "str", "required": True}, "timeout": {"type": "int", "default": 300}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            due = commands(arguments["hosts"], task_vars["hostvars"], resolved)
        except Refused as refused:
            return {"failed": True, "msg": str(refused)}
        for host, command in () if self._task.check_mode else due.items():
            try:
                # A cloud's client may need the proxy, which `run` would drop.
                status, _output, said = run(command, extra_environment=os.environ, timeout=arguments["timeout"])
            except OSError as error:
                status, said = 126, str(error)
            if status:
                advice = f"No node was declared out of service. Correct the command, or switch the machine off yourself and use -e {IS_OFF}={host}"
                return {"failed": True, "msg": f"{COMMAND} of {host} ended with status {status}: {said.strip()[-1000:] or 'no message'}. {advice}"}
        return {"changed": bool(due), "hosts": list(due)}
