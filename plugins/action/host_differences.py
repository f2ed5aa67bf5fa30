# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Controller side of host_differences: evaluates the tasks, and sends the arguments of their modules to the host together."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleActionFail
from ansible.utils.display import Display
from ansible.utils.vars import load_extra_vars

from ansible_collections.quorum.kubeadm.plugins.action import bundle_files, bundle_images
from ansible_collections.quorum.kubeadm.plugins.module_utils._comparison.predictions import PREDICTIONS
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.bundle_files import BundleError
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.secret_modules import SecretAction, hidden
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.task_walk import Call, Scope, TaskWalk, Unpredictable

OFFERS = {"bundle_files": bundle_files.ActionModule.offer, "bundle_images": bundle_images.ActionModule.offer}
# Modules that only some hosts need. Each runs by itself, in check mode.
SEPARATE = frozenset({"containerd_registries", "host_firewall", "package_proxy", "ansible.builtin.find", "ansible.builtin.yum_repository"})


class ActionModule(SecretAction):
    """Changes nothing, so check mode is no different."""

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        result: dict[str, Any] = super().run(tmp, task_vars)
        _validation, arguments = self.validate_argument_spec(argument_spec={"file": {"type": "path", "required": True}})
        self._variables: dict[str, Any] = task_vars or {}
        self._calls: list[dict[str, Any]] = []
        self._warnings: list[Any] = []
        unpredictable = []
        try:
            scope = Scope(Path(self._task.get_path()).parent, self._variables, extra=load_extra_vars(self._loader))
            TaskWalk(self._loader, self._templar, self._call).file(arguments["file"], scope)
        except Unpredictable as task:
            Display().vvv(f'cannot predict "{task}": {task.__cause__ or "it would run"}', host=self._variables["inventory_hostname"])
            unpredictable = [f'run "{task}"']
        found = self.secretly("host_differences", {**arguments, "_calls": self._calls}, self._variables) if self._calls else {"differences": []}
        differences, warnings = [*found["differences"], *unpredictable], [*self._warnings, *found.get("warnings", [])]
        # A host that differs gets the warnings from the tasks themselves.
        return hidden({**result, **found, "changed": False, "differences": differences, "warnings": [] if differences else warnings})

    def _call(self, call: Call) -> Mapping[str, Any]:
        module = call.module.removeprefix("quorum.kubeadm.")
        if module in SEPARATE or (module == "ansible.builtin.command" and call.reads_only):
            return self._separately(module, call)
        prediction = PREDICTIONS.get(module)
        arguments = dict(call.arguments)
        if module != "kubeadm_files" and (prediction is None or not set(arguments) <= set(prediction.options)):
            raise Unpredictable(call.task)
        if prediction and module in OFFERS:
            try:
                offer = OFFERS[module](self._loader.path_dwim(arguments["path"]), {**prediction.options, **arguments})
            except BundleError as error:
                raise Unpredictable(call.task) from error
            arguments |= offer.arguments
            self._warnings += offer.warnings
        self._calls.append({"task": call.task, "module": module, "arguments": arguments})
        return {"changed": False, **(prediction.unchanged if prediction else {})}

    def _separately(self, module: str, call: Call) -> Mapping[str, Any]:
        check_mode, self._task.check_mode = self._task.check_mode, not call.reads_only
        try:
            found = self.secretly(module, call.arguments, self._variables)
        except AnsibleActionFail as error:
            raise Unpredictable(call.task) from error
        finally:
            self._task.check_mode = check_mode
        if found.get("skipped") or (found.get("changed") and not call.reads_only):
            raise Unpredictable(call.task)
        self._warnings += found.get("warnings", [])
        return found
