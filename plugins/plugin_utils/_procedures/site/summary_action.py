# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `summary` of _plan: says at the end of a run what was done."""

from __future__ import annotations

from typing import Any

from ansible import constants

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, registered, with_commands
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import apply_state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import by_input
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import with_heading
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._output.cluster_summary import PLAYBOOK, protection_lines, summary
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import corrections


def verify_as_this_run_was_started() -> str:
    """The command that verifies the cluster, with the inventory and the options of this run."""
    return with_commands(f"ansible-playbook {PLAYBOOK}")


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {**drift_action.OPTIONS, "corrections": {"type": "list", "elements": "dict"}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        def has_changed(host: str, variable: str) -> bool:
            return any(result["changed"] for result in registered(task_vars, [host], variable, "changed").values())

        plan, check_mode = arguments["plan"], self._task.check_mode
        # What has left the cluster is compared with nothing.
        differing = [] if plan["closing"] else with_heading(by_input.shortened(drift_action.compared(arguments, task_vars), plan["inputs"], self._task.diff))
        corrected = [] if arguments["corrections"] is None else corrections.completed(arguments["corrections"], plan, has_changed)
        joined = plain(apply_state(task_vars["hostvars"]).get("joining", []))
        done = summary(plan, check_mode, verify_as_this_run_was_started(), not differing, corrections.rows(corrected), joined)
        # Only `site` passes its corrections. What a restore has brought back is for `verify` to tell.
        if arguments["corrections"] is not None and not check_mode and "restore" not in plan["words"]:
            done += protection_lines(plan, in_full=bool(plan["initialise"] or corrected))
        print_lines(done, constants.COLOR_OK)
        print_lines(differing, constants.COLOR_WARN)
        return {"changed": False, "summary": [*done, *differing], "corrections": corrected}
