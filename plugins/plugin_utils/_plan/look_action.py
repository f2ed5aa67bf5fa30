# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `look` of _plan: asks node_info for what the inputs make worth knowing."""

from __future__ import annotations

import functools
import time
from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import excess
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import PATIENCE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import forks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.ansible_values import bounded, resolved
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.host_action import HostAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import diagnosed, said
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import cloud_init, new_machines
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.endpoint_name import with_name
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import NAMES, claimed_ports, has_cloud, needs_pod_demands, questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import CHOSEN_BY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

MODULE = "quorum.kubeadm.node_info"

# This is the first task of every playbook.
forks.prepare()


class ActionModule(HostAction):
    """Changes nothing, so check mode is no different."""

    def _ask(self, asked: Mapping[str, Any], task_vars: dict[str, Any] | None) -> dict[str, Any]:
        """Run node_info; a host that does not answer is no failure, which Ansible would print for each: the plan says it, of all of them at once."""
        try:
            # A copy, since Ansible adds its own arguments.
            told: dict[str, Any] = self._execute_module(module_name=MODULE, module_args=dict(asked), task_vars=task_vars)
        except AnsibleError as error:
            return {"changed": False, "problem": diagnosed(str(error), self._exit_status)}
        return {"changed": False, "problem": diagnosed(said(told), self._exit_status)} if told.get("failed") else told

    def _exit_status(self, command: str) -> int:
        """Run a command without sudo; 255, as of OpenSSH, where the host does not answer."""
        try:
            return int(self._low_level_execute_command(command, sudoable=False)["rc"])
        except AnsibleError:
            return 255

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        self.validate_argument_spec(argument_spec={})
        variables = task_vars or {}
        procedure = str(variables.get(CHOSEN_BY, ""))
        words = PROCEDURES[procedure].words if procedure in PROCEDURES else ()
        inputs = resolved(variables, (name for name in NAMES if name in variables), bounded(self._templar))
        questions_for = functools.partial(
            questions,
            procedure=procedure,
            host=str(variables.get("inventory_hostname", "")),
            words={word: str(variables[word]) for word in words if word in variables and not excess(variables[word])},
        )
        asked = questions_for(with_name(inputs))
        if (until := variables.get("planned", {}).get("booting", {}).get(variables.get("inventory_hostname"))) and not self._task.delegate_to:
            began, told = new_machines.wait(lambda: self._ask(asked, task_vars), until)
        else:
            began, told = time.time(), self._ask(asked, task_vars)
        # Only the host knows a name that the inventory leaves out, if it is not the default.
        if (again := questions_for(with_name(inputs, told.get("node")))) != asked:
            asked, began = again, time.time()
            told = self._ask(asked, task_vars)
        if procedure in PROCEDURES and cloud_init.is_awaited(told, PROCEDURES[procedure]) and not self._task.delegate_to:
            Display().display(f"{variables['inventory_hostname']}: {cloud_init.WAITING}")
            began, told = cloud_init.wait(lambda: self._ask(asked, task_vars))
            if cloud_init.is_running(told):
                Display().warning(f"{variables['inventory_hostname']}: {cloud_init.UNFINISHED}")
        busy = told.get("node", {}).get("busy")
        if busy and not asked.get("glance"):
            host = self._task.delegate_to or variables["inventory_hostname"]
            Display().display(f"{host}: kubeadm from an earlier run is still running. Waiting at most {PATIENCE:g} seconds: {', '.join(busy)}")
            told = self._ask({**asked, "patience": PATIENCE}, task_vars)
        node = told.get("node")
        if node:
            # The host read its clock at some moment between these two.
            node["clock_ahead"] = [node["clock"] - time.time(), node["clock"] - began]
        if procedure in PROCEDURES and "volumes" in PROCEDURES[procedure].aspects:
            result["volumes"] = True
        if needs_pod_demands(inputs, procedure):
            result["demands"] = True
        if has_cloud(inputs):
            result["cloud"] = True
        if claimed := claimed_ports(inputs, procedure):
            result["claimed_ports"] = claimed
        return {**result, **told, "drains": procedure in PROCEDURES and PROCEDURES[procedure].drains}
