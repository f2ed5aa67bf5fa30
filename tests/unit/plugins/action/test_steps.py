# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The actions whose option `step` selects what they do, and the tasks that call them."""

from __future__ import annotations

import importlib
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.quorum.kubeadm.plugins.action import _repair_round
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction

from builders.actions import run_action
from builders.task_files import FILES, ROOT, read, tasks

PACKAGE = "ansible_collections.quorum.kubeadm.plugins.action"
ACTIONS = {f"quorum.kubeadm.{path.stem}": importlib.import_module(f"{PACKAGE}.{path.stem}") for path in ROOT.glob("plugins/action/*.py")}
FAMILIES = {name: plugin for name, plugin in ACTIONS.items() if issubclass(plugin.ActionModule, StepAction)}
CALLS = [(name, task[name]) for path in FILES for task in tasks(read(path)) for name in FAMILIES if name in task]


class Validated(Exception):
    """Carries the argument spec out of a step."""


def test_the_tasks_name_exactly_the_steps():
    steps = {(name, step) for name, plugin in FAMILIES.items() for step in plugin.ActionModule.STEPS}
    assert {(name, given["step"]) for name, given in CALLS} == steps


def test_each_task_has_the_options_of_its_step():
    def stop(argument_spec):
        raise Validated(argument_spec)

    for name, given in CALLS:
        with pytest.raises(Validated) as validated:
            run_action(FAMILIES[name], given, validate_argument_spec=stop)
        (spec,) = validated.value.args
        assert {option for option in spec if spec[option].get("required")} <= set(given) - {"step"} <= set(spec), (name, given)


@pytest.mark.parametrize("arguments", [{}, {"step": "other"}])
def test_a_missing_or_unknown_step_is_refused(arguments):
    with pytest.raises(AnsibleActionFail, match="diagnose, archive, power_off"):
        run_action(_repair_round, arguments)


def test_an_unknown_option_is_refused_with_the_name_of_the_action():
    with pytest.raises(AnsibleActionFail, match="_repair_round.*colour"):
        run_action(_repair_round, {"step": "power_off", "hosts": [], "colour": "red"}, _load_name="_repair_round")


def test_a_failed_step_is_cleaned_up_and_leaves_the_task_its_arguments():
    seen = []

    class Failing(ActionBase):
        def run(self, tmp=None, task_vars=None):
            seen.append(self._task.args)
            raise AnsibleActionFail("failed")

        def cleanup(self, force=False):
            seen.append(self._task.args)

    plugin = SimpleNamespace(__name__="family", ActionModule=StepAction)
    with pytest.raises(AnsibleActionFail, match="failed"):
        run_action(plugin, {"step": "one", "port": 1}, STEPS={"one": Failing})
    assert seen == [{"port": 1}, {"step": "one", "port": 1}]
