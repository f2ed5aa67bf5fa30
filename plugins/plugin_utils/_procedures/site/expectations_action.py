# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `expectations` of _plan: evaluates a task file once for each set of workers that are alike."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import ControllerAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.expectations import Evaluation, Worker, as_worker
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import always_hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.task_walk import Unpredictable
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.worker_view import variables_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.site.scope import not_compared


class ActionModule(ControllerAction):
    """Changes nothing, so check mode is no different."""

    OPTIONS = {"file": {"type": "path", "required": True}}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        file, extra = Path(self._task.get_path()).parent / arguments["file"], load_extra_vars(self._loader)
        plan, run = task_vars["planned"]["plan"], task_vars["ansible_play_hosts"]
        left_out, expected = not_compared(plan, run), {}
        for worker in self._models(set(run) - set(left_out), task_vars):
            variables = {**worker.variables, **variables_of(worker.view, plan)}
            overriding = {name: value for name, value in worker.variables.items() if name in extra}
            try:
                # As text, which Ansible copies in one piece.
                expected[worker.key] = json.dumps(Evaluation(self._loader, self._templar).of(file, variables, overriding))
            except Unpredictable as task:
                Display().vvv(f'"{task}" is evaluated for each worker: {task.__cause__ or "it would run"}')
        # The arguments contain secrets.
        return always_hidden({"changed": False, "expected": expected, "not_compared": left_out})

    def _models(self, hosts: set[str], task_vars: dict[str, Any]) -> list[Worker]:
        """One of each set of members that are alike. A worker that is like no other is evaluated in its own task, in parallel."""
        hostvars = task_vars["hostvars"]
        own = hostvars.raw_get(task_vars["inventory_hostname"])
        of_play = {name: value for name, value in task_vars.items() if name not in own}
        alike: dict[str, list[Worker]] = {}
        for host in hosts:
            if worker := as_worker({**hostvars.raw_get(host), **of_play}, self._templar):
                alike.setdefault(worker.key, []).append(worker)
        return [workers[0] for workers in alike.values() if len(workers) > 1]
