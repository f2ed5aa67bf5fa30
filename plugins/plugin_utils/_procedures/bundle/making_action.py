# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The step `bundle` of _export: reads the inventory as _plan does, and makes its bundle."""

from __future__ import annotations

import io
import sys
import tempfile
from pathlib import Path
from typing import Any

from ansible import constants
from ansible.utils.display import Display

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import plan_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.controller_action import refuse
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.check_order import problems_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_plan import RefusedPlan, situation_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.checks import matters
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle.making import Maker

# Ansible's main process, which imports this, prints for its workers without flushing. A pipe or a log would get the progress only after the task.
if isinstance(sys.stdout, io.TextIOWrapper):
    sys.stdout.reconfigure(line_buffering=True)


class ActionModule(plan_action.ActionModule):
    """In check mode it makes no request, and writes nothing."""

    OPTIONS = {}

    def work(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        defaults = {name: option.get("default") for name, option in plan_action.ActionModule.OPTIONS.items()}
        display = Display()
        try:
            request = self._request({**defaults, "procedure": "bundle"}, task_vars)
            situation, of_inputs = situation_of(request)
            if problems := [*filter(matters, of_inputs), *problems_of(situation)]:
                raise RefusedPlan(problems, request.procedure)
            with tempfile.TemporaryDirectory(dir=constants.DEFAULT_LOCAL_TMP) as scratch:
                maker = Maker(situation, Path(scratch), display.display, bool(self._task.check_mode), task_vars.get("ansible_inventory_sources", ()))
                try:
                    return maker.make()
                finally:
                    for warning in maker.store.warnings:
                        display.warning(warning)
        except Refused as error:
            return refuse(str(error), str(error).count("\n- "))
