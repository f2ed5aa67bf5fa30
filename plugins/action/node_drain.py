# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of node_drain: prints the outages that no plan has announced, before the module causes them."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible.plugins.action.normal import ActionModule as Normal

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction


class ActionModule(HostAction, Normal):  # type: ignore[misc]  # the base class is untyped
    """A module cannot print while it runs, so it returns before its first change, and is run again."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        given = self._task.args
        self._task.args = {**given, "announce": not self._task.async_val}
        result: dict[str, Any] = super().run(tmp, task_vars)
        if late := result.get("unannounced"):
            print_lines([f"The drain of {given['node']} also interrupts {workload}: no ready pod remains." for workload in late], constants.COLOR_WARN)
            self._task.args = {**given, "announce": False, "interrupted": result["interrupted"]}
            result = {**super().run(tmp, task_vars), "unannounced": late}
        self._task.args = given
        return result
