# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of _host_differences: evaluates the tasks, and sends the arguments of their modules to the host together."""

from __future__ import annotations

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.expectations import SEPARATE, Evaluation, Expected, as_worker
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction, hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.task_walk import Call, Unpredictable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.worker_view import filled_in

OPTIONS = {"file": {"type": "path", "required": True}, "expected_variable": {"type": "str"}}


class ActionModule(SecretAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec=OPTIONS)
        self._variables: dict[str, Any] = task_vars or {}
        evaluation = Evaluation(self._loader, self._templar, self._separately)
        shared = self._shared(arguments["expected_variable"])
        expected, unpredictable = shared or evaluation.expected, []
        self._warnings = expected["warnings"]
        try:
            if not shared:
                evaluation.of(Path(self._task.get_path()).parent / arguments["file"], self._with_values(), load_extra_vars(self._loader))
            for call in expected["calls"]:
                if call["module"] in SEPARATE:
                    self._separately(Call(**call, reads_only=False))
        except Unpredictable as task:
            Display().vvv(f'cannot predict "{task}": {task.__cause__ or "it would run"}', host=self._variables["inventory_hostname"])
            unpredictable = [f'run "{task}"']
        calls = [call for call in expected["calls"] if call["module"] not in SEPARATE]
        found = self.secretly("_host_differences", {**arguments, "_calls": calls}, self._variables) if calls else {"differences": []}
        differences, warnings = [*found["differences"], *unpredictable], [*self._warnings, *found.get("warnings", [])]
        result |= {**found, **found.get("kubeadm_files", {}), "changed": False, "differences": differences}
        # A host that differs gets the warnings from the tasks themselves.
        return hidden({**result, "warnings": [] if differences else warnings})

    def _with_values(self) -> dict[str, Any]:
        """Ansible would compile the play's templates for `plan` and `node` at each of their hundreds of uses."""
        plan, host = self._variables["planned"]["plan"], self._variables["inventory_hostname"]
        node = plan["nodes"].get(host) or plan["etcd_hosts"].get(host)
        return {**self._variables, "plan": plan, **({"node": node} if node else {})}

    def _shared(self, variable: str | None) -> Expected | None:
        """What _plan:expectations has evaluated for workers like this host."""
        known = self._variables.get(variable or "", {}).get("expected")
        worker = as_worker(self._variables, self._templar) if known else None
        return filled_in(json.loads(known[worker.key]), worker.view.identity) if worker and worker.key in known else None

    def _separately(self, call: Call) -> Mapping[str, Any]:
        check_mode, self._task.check_mode = self._task.check_mode, not call.reads_only
        try:
            found = self.secretly(call.module, call.arguments, self._variables)
        except AnsibleActionFail as error:
            raise Unpredictable(call.task) from error
        finally:
            self._task.check_mode = check_mode
        is_as_assumed = all(found.get(name, value) == value for name, value in SEPARATE.get(call.module, {}).items())
        if found.get("skipped") or (found.get("changed") and not call.reads_only) or not is_as_assumed:
            raise Unpredictable(call.task)
        self._warnings += found.get("warnings", [])
        return found
