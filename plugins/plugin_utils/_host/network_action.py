# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `network` of _plan: what hosts cannot reach, once for all of them."""

from __future__ import annotations

from typing import Any, ClassVar

from ansible import constants
from ansible.utils.display import Display
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.network_tests import report


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS: ClassVar[dict[str, Any]] = {
        "variables": {"type": "list", "elements": "str", "required": True},
        "on_failure": {"type": "str", "choices": ["fail", "warn"], "default": "fail"},
    }

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        results = [registered(task_vars, task_vars["ansible_play_hosts"], name, "blocked") for name in arguments["variables"]]
        lines = report((host, one) for by_host in results for host, result in by_host.items() for one in result["blocked"])
        if not lines or arguments["on_failure"] == "warn":
            return {"changed": False, "lines": lines, "warnings": lines}
        # Printed, since Ansible shows the message of a failure twice.
        heading = "The hosts cannot reach what the cluster needs; nothing was installed. To go on regardless, set cluster_port_test: warn."
        Display().display("\n".join([heading, *(f"- {line}" for line in lines)]), color=constants.COLOR_ERROR)
        return {"failed": True, "msg": f"{len(lines)} problem{'s' if len(lines) > 1 else ''}; the lines above say what to do"}
