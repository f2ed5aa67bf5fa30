# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of snapshot_extract."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue


class ActionModule(ControllerAction):
    """Connects to no host."""

    OPTIONS = {"archive": {"type": "path", "required": True}, "dest": {"type": "path", "required": True}, "identity": {"type": "path"}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        try:
            archive = vault.opened_archive(self._loader, arguments["archive"], arguments["identity"])
            changed = archive.extract(Path(arguments["dest"]), self._task.check_mode)
        except (RefusedValue, OSError) as error:
            return {"failed": True, "msg": str(error)}
        return {"changed": changed, "revision": archive.description["revision"]}
