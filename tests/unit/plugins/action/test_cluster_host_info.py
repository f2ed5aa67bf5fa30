# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""node_info is sent to a host with what the inputs make worth asking."""

from __future__ import annotations

import time
from typing import Any
from unittest.mock import MagicMock

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.action import ActionBase
from ansible.template import Templar, trust_as_template

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import look_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.look_action import ActionModule

from builders.actions import run_action
from builders.cluster_questions import NOTHING


class Task:
    """As much of a task as an action plugin looks at."""

    args: dict[str, Any] = {}


def ask(monkeypatch: pytest.MonkeyPatch, variables: dict[str, Any]) -> dict[str, Any]:
    """Run the action, and return the arguments of the module that it sends."""
    sent: list[dict[str, Any]] = []

    def execute(_self: Any, module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        assert module_name == "quorum.kubeadm.node_info" and task_vars is variables
        sent.append(module_args)
        return {"changed": False, "node": {"state": "clean", "clock": time.time() + 60}}

    monkeypatch.setattr(ActionBase, "run", lambda _self, _tmp, _vars: {})
    monkeypatch.setattr(ActionBase, "_execute_module", execute)
    variables.update({name: trust_as_template(value) for name, value in variables.items()})
    action = ActionModule.__new__(ActionModule)
    action._task, action._templar = Task(), Templar(loader=DataLoader(), variables=variables)
    at_least, at_most = action.run(None, variables)["node"]["clock_ahead"]
    assert 59 < at_least <= 60 <= at_most < 61
    return sent[0]


def test_inputs_are_resolved(monkeypatch: pytest.MonkeyPatch) -> None:
    variables = {
        "zone": "lab.test",
        "cluster_endpoint_name": "api.{{ zone }}",
        "cluster_containerd_source": "distribution",
        "cluster_name": "{{ not_defined }}",
    }
    assert ask(monkeypatch, variables) == {**NOTHING, "containerd_candidate": True, "resolve": "api.lab.test", "ask_dns": True}


def test_what_cannot_be_resolved_is_left_to_the_plan(monkeypatch: pytest.MonkeyPatch) -> None:
    variables = {"cluster_endpoint_name": "api.{{ not_defined }}", "cluster_endpoint_address": "198.18.64.10"}
    assert ask(monkeypatch, variables) == {**NOTHING, "ask_dns": False}


@pytest.mark.parametrize("host", ["cp1", "cp2"])
def test_a_kubeadm_that_an_earlier_run_has_left_is_named_and_waited_for(host: str, printed: list[str]) -> None:
    sent: list[float] = []

    def execute(module_name: str, module_args: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        sent.append(module_args.get("patience", 0))
        return {"node": {"busy": [] if sent[-1] else ["4711 (kubeadm join --config /dev/stdin)"], "clock": time.time()}}

    answer = run_action(look_action, {}, {"inventory_hostname": "cp1"}, _execute_module=execute, _task=MagicMock(args={}, delegate_to=host, async_val=0))
    assert answer["node"]["busy"] == [] and sent == [0, 600]
    assert printed == [
        f"{host}: kubeadm from an earlier run is still running. Waiting at most 600 seconds: 4711 (kubeadm join --config /dev/stdin)"
    ]


@pytest.mark.parametrize(("procedure", "drains"), [("reboot", True), ("upgrade", True), ("remove_node", True), ("site", False), ("", False)])
def test_whether_the_procedure_drains_is_told_also_of_an_unreachable_host(procedure: str, drains: bool) -> None:
    answer = run_action(look_action, {}, {"procedure": procedure}, _execute_module=lambda **_arguments: {"problem": "timed out"})
    assert answer["drains"] is drains


def test_a_dead_host_is_a_fact_also_where_a_strategy_replaces_execute_module() -> None:
    """As Mitogen does."""
    dead = MagicMock(side_effect=AnsibleConnectionFailure("Connection timed out"))
    answer = run_action(look_action, {}, {}, _execute_module=dead, _low_level_execute_command=dead)
    assert answer["problem"] == "Connection timed out"


def test_a_host_is_read_once_although_ansible_adds_to_the_arguments():
    def execute(module_name, module_args, task_vars):
        module_args["_ansible_check_mode"] = False
        return {"node": {"clock": time.time()}}

    reading = MagicMock(side_effect=execute)
    run_action(look_action, {}, {"inventory_hostname": "cp1", "procedure": "site"}, _execute_module=reading)
    assert reading.call_count == 1
