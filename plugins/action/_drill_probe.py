# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _drill_probe. Every visit checks each client, and the module needs to start only if a request has failed."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.action._host_module import ActionModule as HostModule
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_background import Background
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.harm import no_failure_command


class ActionModule(HostModule):
    """Runs the module, unless there is nothing for it to check."""

    def run(self, tmp: None = None, task_vars: dict[str, Any] | None = None) -> Any:
        given = self._task.args
        if given.get("state") == "checked" and given.get("name") and given.get("directory") and not (self._task.async_val or self._task.check_mode):
            probe = Background(str(given["name"]), Path(str(given["directory"])))
            if self._low_level_execute_command(no_failure_command(probe.path, probe.checked))["rc"] == 0:
                return {"changed": False, "harm": [], "msg": ""}
        return super().run(tmp, task_vars)
