# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command on the controller that reboots a machine; the wait for another boot is Ansible's own."""

from __future__ import annotations

from typing import Any
from unittest.mock import MagicMock

import pytest

from ansible_collections.quorum.kubeadm.plugins.action import machine_reboot

from builders.actions import run_action


def reboot(command: list[str], seconds: int = 10, **stubs: Any) -> dict[str, Any]:
    stubs = {"get_distribution": lambda _: {}, "get_system_boot_time": lambda _: "1", "validate_reboot": lambda *_, **__: {"rebooted": True}, **stubs}
    stubs.setdefault("_low_level_execute_command", lambda _: {"stdout": ""})
    return run_action(machine_reboot, {"command": command, "reboot_timeout": seconds}, **stubs)


@pytest.mark.interfaces
def test_the_command_is_run_before_another_boot_is_waited_for(tmp_path: Any) -> None:
    mark = tmp_path / "rebooted"
    waited = MagicMock(side_effect=lambda *_, **__: {"rebooted": mark.exists()})
    assert reboot(["touch", str(mark)], validate_reboot=waited)["rebooted"] and waited.call_args.kwargs["action_kwargs"] == {"previous_boot_time": "1"}


@pytest.mark.parametrize(
    ("command", "said"),
    [
        (["sh", "-c", "echo no such domain >&2; exit 1"], "no such domain"),
        (["/no/such/command"], "No such file or directory: '/no/such/command'"),
        (["sleep", "9"], "timed out after 1 seconds"),
    ],
)
def test_why_a_machine_cannot_be_rebooted(command: list[str], said: str) -> None:
    result = reboot(command, seconds=1 if command[0] == "sleep" else 10, validate_reboot=MagicMock(side_effect=AssertionError))
    assert result["failed"] and said in result["msg"]


def test_without_a_command_the_machine_reboots_itself() -> None:
    shut_down = MagicMock(return_value={"rc": 0, "stdout": ""})
    assert reboot([], get_shutdown_command=lambda *_: "shutdown", get_shutdown_command_args=lambda _: "-r", _low_level_execute_command=shut_down)["rebooted"]
    assert shut_down.call_args_list[0].args == ("shutdown -r",)


@pytest.mark.parametrize(("printed", "since"), [("5070.0\r\n5010.0", 140), ("5070.0\n10.0", 100), ("5070.0\ncat: No such file or directory", 100)])
def test_a_machine_is_down_from_the_command_or_from_its_own_record(monkeypatch: Any, printed: str, since: int) -> None:
    monkeypatch.setattr(machine_reboot, "time", MagicMock(time=MagicMock(side_effect=[100, 200, 200])))
    assert reboot(["true"], _low_level_execute_command=lambda _: {"stdout": printed})["down"] == [since, 200]
