# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `preservation` of _plan: refuses a procedure that would lose settings of the nodes."""

from __future__ import annotations

from typing import Any

from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import plain
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Seen
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.preservation import CHECKS, STOPS, judge


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {**drift_action.OPTIONS, "before": {"type": "str", "choices": list(CHECKS), "required": True}, "primary_files": {"type": "dict", "default": {}}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        seen = Seen(*map(plain, drift_action.gathered(arguments, task_vars)))
        if "files" in arguments["primary_files"]:
            seen = seen._replace(files={**seen.files, seen.plan["primary"]: plain(arguments["primary_files"])})
        verdict = judge(arguments["before"], seen)
        if verdict.refusal:
            why = "CoreDNS cannot be migrated" if verdict.refusal[0] == STOPS else "settings would be lost"
            return refuse("\n".join(verdict.refusal), why)
        if verdict.kept:
            Display().display("\n  ".join(["Plan: keep these edits in kube-system.", *verdict.kept]))
        return hidden({"changed": False, "documents": verdict.documents})
