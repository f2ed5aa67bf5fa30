# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `make` of _plan, for a procedure that runs alone or as a stage of `apply`."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import is_only_borrowed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import print_lines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import apply_state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import plan_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import Plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply import outline, route
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.apply.procedure import APPLY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reconfigure.procedure import RECONFIGURE


def as_stage(request: Request, held_version: str) -> Request:
    """`apply` has checked the variables of the command line, and holds the Lease between two procedures."""
    procedure, cluster = request.procedure, request.cluster
    if cluster and cluster["lease"] and request.lease_verdict == "own" and is_only_borrowed(cluster["lease"]):
        cluster = {**cluster, "lease": None}
    staged = replace(
        request,
        procedure=replace(procedure, playbook=APPLY.playbook),
        cluster=cluster,
        said=request.said.difference(word for word in APPLY.words if word not in procedure.words),
        words={word: value for word, value in request.words.items() if word in APPLY.words},
    )
    return route.with_version(staged, held_version)


class ActionModule(plan_action.ActionModule):
    def _request(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> Request:
        request, state = super()._request(arguments, task_vars), apply_state(task_vars["hostvars"])
        return as_stage(request, state["held_version"] if state["stage"] == "change_endpoint" else "") if state else request

    def _plan(self, request: Request, task_vars: dict[str, Any]) -> Plan:
        state = apply_state(task_vars["hostvars"])
        if state.get("stage") == "check_upgrade":
            return cast(Plan, route.upgrade_check(request))
        if request.procedure.name != APPLY.name:
            made = super()._plan(request, task_vars)
            # A single line only says that no host has to join, which reads as false after an earlier step has joined one.
            return {**made, "summary": []} if state.get("stage") == "plan_site" and len(made["summary"]) == 1 else made
        plan = route.first_plan(request, self._task.check_mode)
        plan["apply"]["has_changed"] = bool(state.get("new_endpoint"))
        if not plan["initialise"]:
            # Only to refuse a gate or a hook that is wrong.
            self._rules(replace(request, procedure=RECONFIGURE), cast(Plan, plan), task_vars)
        if plan["apply"]["new_endpoint"] and not state and not self._task.check_mode:
            print_lines(outline.before_endpoint(plan["apply"]))
        return cast(Plan, plan)

    def _has_begun(self, task_vars: dict[str, Any]) -> bool:
        state = apply_state(task_vars["hostvars"])
        if state and "everybody" not in task_vars:
            return bool(state["stage"] in state.get("work", [])[1:] or state["has_changed"] or (state["new_endpoint"] and state["stage"] != "change_endpoint"))
        return super()._has_begun(task_vars)
