# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A step of a module is validated, and keeps its secrets, as a module of its own would."""

from __future__ import annotations

import json

import pytest
from ansible.module_utils.basic import AnsibleModule

SECRET = "hunter2\nof two lines"
DEAD = {"name": "cp3", "addresses": []}


def test_a_step_gets_its_own_defaults(run_module):
    assert run_module("_network_probe", dead_machine=DEAD)["invocation"]["module_args"]["timeout"] == 3


def test_a_step_may_have_no_arguments(run_module):
    assert run_module("_visit", check_mode=True, api_server_answers={})["recorded"] is False


@pytest.mark.parametrize(
    ("module", "arguments", "subject"),
    [
        ("_network_probe", {}, "vrrp_probe"),
        ("_network_probe", {"dead_machine": None}, "vrrp_probe"),
        ("_network_probe", {"dead_machine": {"addresses": []}}, "name"),
        ("_network_probe", {"dead_machine": {**DEAD, "peers": {}}}, "peers"),
        ("_visit", {"api_server_answers": {}, "node_serving": {"node": "w1", "control_plane": False}}, "node_serving"),
        ("_restore_node", {"restored_trust": {"step": "follow"}}, "trust"),
    ],
)
def test_wrong_arguments_are_refused(run_module, module, arguments, subject):
    result = run_module(module, check_mode=True, **arguments)
    assert result["failed"] and subject in result["msg"]


def test_steps_without_check_mode_are_skipped(run_module):
    assert run_module("_drill_host", check_mode=True, drill_stalls={"state": "absent"})["skipped"]


@pytest.mark.parametrize("step", ["follow", "wrong"])
def test_the_secret_of_a_step_is_neither_logged_nor_shown(run_module, monkeypatch, step):
    logged = []
    monkeypatch.setattr(AnsibleModule, "log", lambda _self, text, **_others: logged.append(text))
    shown = run_module("_restore_node", check_mode=True, restored_trust={"step": step, "trust": {}, "client": SECRET})
    assert "client" in json.dumps(shown) and "hunter2" not in "".join(logged) + json.dumps(shown)
