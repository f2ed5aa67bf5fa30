# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `alerts` of _drill_round."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.drill_alerts import expectation, hold_for, watch, watched_round
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill.prometheus import Prometheus


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {
        "prometheus": {"type": "str", "required": True},
        "cluster": {"type": "str", "required": True},
        "fault": {"type": "str", "required": True, "choices": list(FAULTS)},
        "repeat": {"type": "int", "default": 1},
        "scene": {"type": "dict", "required": True},
        "control_planes": {"type": "list", "elements": "str", "required": True},
        "stacked_etcd": {"type": "bool", "default": True},
        "foreign_proxies": {"type": "bool", "default": False},
        "events": {"type": "list", "elements": "list"},
        "timeout": {"type": "float", "default": 300},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        fault, scene, control_planes = arguments["fault"], arguments["scene"], arguments["control_planes"]
        if arguments["repeat"] != watched_round(fault):
            return {"changed": False, "hold": 0}
        members = len(control_planes) if arguments["stacked_etcd"] else 0
        expected = expectation(fault, bool(scene["mend_command"]), scene["target"] in control_planes, members, not arguments["foreign_proxies"])
        try:
            prometheus = Prometheus(arguments["prometheus"], arguments["cluster"])
            if arguments["events"] is None:
                return {"changed": False, "hold": hold_for(prometheus, expected.required, min(arguments["timeout"], 60))}
            events = {str(one[0]): float(one[1]) for one in arguments["events"]}
            return {"changed": False, "alerts": watch(prometheus, expected, events, arguments["timeout"])}
        except RefusedValue as error:
            # After a fault, the round's other measurements are still to be saved.
            return {"failed": True, "msg": str(error)} if arguments["events"] is None else {"changed": False, "problem": str(error)}
