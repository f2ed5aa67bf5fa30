# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `reconfiguration` of _plan: compares the cluster with the plan, and makes of it what is to be done on each node."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import by_input
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.steps import drained, obstacles, reconfiguration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.summary import kubelet_lines


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = drift_action.OPTIONS

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        drift = drift_action.compared(arguments, task_vars)
        print_lines(by_input.shortened(drift, arguments["plan"]["inputs"], self._task.diff, running="reconfigure"))
        in_the_way = obstacles(drift)
        if in_the_way:
            return {"failed": True, "msg": "\n".join(in_the_way)}
        made = reconfiguration(drift, arguments["plan"])
        hosts = drained(made, arguments["plan"], drift_action.gathered(arguments, task_vars).files)
        print_lines(list(kubelet_lines(made, hosts, arguments["plan"])))
        return {"changed": False, **made, "drained": hosts}
