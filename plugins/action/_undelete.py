# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _undelete: a task that names no step does the work that needs the controller's archives and output."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.undelete.undelete_action import UndeleteAction


class ActionModule(UndeleteAction):
    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        return result | (self.secretly("_undelete", self._task.args, task_vars) if self._task.args else self.undelete(task_vars or {}))
