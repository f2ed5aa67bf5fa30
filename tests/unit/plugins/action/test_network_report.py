# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What hosts cannot reach is reported once, and a slow sudo gets the right advice."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import network_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan import look_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.connections import explain

from builders.actions import run_action

LINE = "cp1 and cp2 port 6443 (the API server): no answer, from w1, w2 and cp2; open it"


def report(on_failure: str, **closed: list[str]) -> dict[str, Any]:
    blocked = {"target": "port 6443 (the API server)", "reason": "no answer", "advice": "open it"}
    hostvars: dict[str, Any] = {source: {"ports": {"blocked": [{"host": host, **blocked} for host in hosts]}} for source, hosts in closed.items()}
    hostvars["w3"] = {"ports": {"skipped": True}}
    return run_action(network_action, {"variables": ["ports", "vrrp"], "on_failure": on_failure}, {"hostvars": hostvars, "ansible_play_hosts": list(hostvars)})


def test_a_closed_port_is_reported_once(printed: list[str]) -> None:
    assert report("fail", w1=["cp1", "cp2"], w2=["cp1", "cp2"], cp2=["cp1"])["failed"]
    assert printed[0].splitlines()[1:] == [f"- {LINE}"]


def test_the_host_that_has_the_filter_can_be_told() -> None:
    (line,) = report("warn", cp1=["cp2"], cp2=["cp1", "cp3"], cp3=["cp2"])["lines"]
    assert "(cp2 from cp1 and cp3; cp1 and cp3 from cp2)" in line


def test_a_warning_in_its_place() -> None:
    assert report("warn", w1=["cp1", "cp2"], w2=["cp1", "cp2"], cp2=["cp1"]) == {"changed": False, "lines": [LINE], "warnings": [LINE]}
    assert report("fail", w1=[]) == {"changed": False, "lines": [], "warnings": []}


@pytest.mark.parametrize(("status", "advice"), [(124, "to /etc/hosts"), (0, "NOPASSWD"), (2, "NOPASSWD")])
def test_sudo_that_waits_for_the_hosts_own_name(monkeypatch: pytest.MonkeyPatch, status: int, advice: str) -> None:
    def time_out(*_arguments: Any, **_named: Any) -> None:
        raise AnsibleConnectionFailure("Timeout (12s) waiting for privilege escalation prompt: ")

    def resolve(command: str, sudoable: bool) -> dict[str, int]:
        assert "getent" in command and not sudoable
        return {"rc": status}

    monkeypatch.setattr(ActionBase, "_execute_module", time_out)
    told = run_action(look_action, {}, {"inventory_hostname": "cp1"}, _low_level_execute_command=resolve)
    assert advice in explain(told["problem"]).write


def test_the_complaint_of_sudo_hides_no_other_cause() -> None:
    assert "--ask-become-pass" in explain("sudo: unable to resolve host cp1: Name or service not known\nsudo: a password is required").write
