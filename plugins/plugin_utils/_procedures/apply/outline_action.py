# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps `outline` and `totals` of _plan: the one plan of `apply`, and its last lines."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import apply_state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift import by_input
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen, compare
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import judge
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.outline import Settings, affected, obstacles, outline, totals
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.procedure import APPLY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.steps import COMPONENTS, drained, reconfiguration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site import corrections


def settings_of(seen: Seen, is_upgraded: bool, in_full: bool) -> Settings:
    drift = compare(seen)
    # The upgrade replaces the images first.
    drift = drift._replace(differences=[one for one in drift.differences if not (is_upgraded and one.subject.endswith((" image", ".imageTag")))])
    made = reconfiguration(drift, seen.plan)
    return Settings(
        rows=by_input.rows([one for one in drift.differences if one.procedure == "reconfigure"], seen.plan["inputs"], in_full),
        visited=made["todo"],
        restarted=[name for name in COMPONENTS if any(name in work["components"] for work in made["hosts"].values())],
        drained=drained(made, seen.plan, seen.files),
    )


class ActionModule(ControllerAction):
    """In check mode the run ends with the plan, unless only `site` has work."""

    OPTIONS = {**drift_action.OPTIONS, "corrections": {"type": "list", "elements": "dict", "default": []}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        state, plan, settings = plain(apply_state(task_vars["hostvars"])), arguments["plan"], Settings()
        if "compare" in state["checks"] and not plan["initialise"]:
            seen = drift_action.gathered({**arguments, "plan": plan.get("settings", plan)}, task_vars)
            settings = settings_of(seen, bool(state["held_version"]), self._task.diff)
            if settings.rows and (lost := judge("reconfigure", Seen(*map(plain, seen))).refusal):
                return refuse("\n".join(lost), "settings would be lost")
        if problems := obstacles(state, settings):
            heading = f"{APPLY.playbook} cannot {'continue' if state['has_changed'] else 'begin; nothing on any host was changed'}."
            return refuse("\n".join([heading, *settings.rows, *(f"- {one}" for one in problems)]), len(problems))
        made = outline(state, corrections.rows(arguments["corrections"]), settings)
        stops = self._task.check_mode and made.work != ["site"]
        print_lines([] if stops else made.lines)
        warnings = [f"Defaults that need restarts stay as they are, because of {one}" for one in state["settings_refusal"] if not state["joins_first"]]
        if not stops:
            return {"changed": False, "warnings": warnings, "apply": {"work": made.work, "unprinted": []}}
        hosts = affected(state, plan, [host for one in arguments["corrections"] for host in one["hosts"]], settings)
        return {"changed": False, "warnings": warnings, "apply": {"work": [], "unprinted": made.lines, "affected": hosts}}


class Totals(ControllerAction):
    """The plan of a check comes last, since the names of the skipped plays would push it off the screen."""

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        state = plain(apply_state(task_vars["hostvars"]))
        checked = [] if state["work"] else ["Checked: nothing was changed. The same command without --check does what the plan says."]
        lines = [*state["unprinted"], *checked, *totals(state.get("reports", []))]
        print_lines(lines)
        return {"changed": False, "summary": lines}
