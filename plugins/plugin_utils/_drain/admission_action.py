# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `admission` of _plan: refuses a run whose requests the API server would refuse, and says what it will interrupt."""

from __future__ import annotations

from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import CORDONED_BY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines, refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drain import admission, interruptions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import IGNORE_ADMISSION
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

NAMES = {"type": "list", "elements": "str", "default": []}


class ActionModule(HostAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = {**super().run(tmp, task_vars), "changed": False}
        _validation, given = self.validate_argument_spec(argument_spec={"procedure": {"type": "str", "required": True}, "hosts": NAMES, "objects": NAMES})
        variables = task_vars or {}
        plan, procedure = variables["planned"]["plan"], PROCEDURES[given["procedure"]]
        # The others evict no pod and write none of kubeadm's objects, or are a recovery, which nothing may stop.
        if IGNORE_ADMISSION not in procedure.words:
            return result
        asked = plain(admission.questions(plan, given["hosts"], given["objects"]))
        told = self._execute_module(module_name="quorum.kubeadm._drain_info", module_args={"admission_info": asked}, task_vars=task_vars)
        if told.get("failed"):
            return {**result, **told}
        nodes = variables.get("living", {}).get("cluster", {}).get("nodes", [])
        continues = any(CORDONED_BY in node["annotations"] and node["name"] in asked["nodes"] for node in nodes)
        problems, warnings = admission.verdict(told["obstacles"], bool(plan["words"].get(IGNORE_ADMISSION)), continues)
        if problems:
            return {**result, **refuse(f"{RefusedPlan(problems, procedure)}\n{admission.WAY_OUT}", len(problems))}
        result.update(obstacles=told["obstacles"], warnings=warnings)
        visits = interruptions.questions(plan, procedure, given["hosts"])
        if visits is None:
            return result
        told = self._execute_module(module_name="quorum.kubeadm._drain_info", module_args={"workload_info": plain(visits)}, task_vars=task_vars)
        if told.get("failed"):
            return {**result, **told}
        found = told["interruptions"]
        if problems := interruptions.problems(found, plan):
            return {**result, **refuse(str(RefusedPlan(problems, procedure)), len(problems))}
        print_lines(interruptions.lines(found, plan))
        return {**result, "interruptions": found, "down": sorted({one["workload"] for one in found if one["down"]})}
