# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `status` of _verdict: prints the report of what the look has found."""

from __future__ import annotations

from typing import Any

from ansible import constants
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import drift_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction, print_lines, registered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.stored_results import stored
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.drift import Drift
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair.gathering import gathered
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.status.report import lines, report
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import Evidence

COLOURS = {"fine": "COLOR_OK", "warning": "COLOR_WARN", "attention": "COLOR_ERROR"}


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = drift_action.OPTIONS

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        plan, cluster = arguments["plan"], arguments["cluster"]
        facts = gathered(plan, cluster, task_vars, lambda host: (stored(task_vars["hostvars"], host, arguments["found_variable"]), None))
        drift = drift_action.compared(arguments, task_vars) if facts.cluster else Drift([], {})
        # What was not read must not count as equal.
        results = registered(task_vars, facts.found, arguments["files_variable"], "msg")
        unread = {host: str(result["msg"]) for host, result in results.items() if result.get("failed") or result.get("unreachable")}
        drift = drift._replace(not_compared=drift.not_compared | unread)
        made = report(Evidence(plan, cluster, facts.found, proxies={}, endpoint={}, pods=None, now=facts.now, drift=drift, silent=facts.silent), facts)
        for line, level in lines(made):
            print_lines([line], getattr(constants, COLOURS[level]) if level in COLOURS else None)
        return {"changed": False, "report": made}
