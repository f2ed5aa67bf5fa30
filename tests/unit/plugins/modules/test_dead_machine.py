# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a machine is dead, asked of real sockets."""

from __future__ import annotations

import socket
from collections.abc import Callable
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.steps import dead_machine


@pytest.fixture(name="listener")
def fixture_listener() -> Any:
    with socket.create_server(("127.0.0.1", 0)) as server:
        yield server.getsockname()


def test_whoever_takes_or_refuses_a_connection_lives(listener: tuple[str, int]) -> None:
    there, tried = dead_machine.who_answers(["127.0.0.1"], [listener[1], 1], 1)
    assert (there, tried) == ([listener, ("127.0.0.1", 1)], 2)


def test_silence_is_no_answer(monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(_place: Any, _timeout: float) -> None:
        raise TimeoutError

    monkeypatch.setattr(socket, "create_connection", silent)
    assert dead_machine.who_answers(["192.0.2.13"], [22, 10250], 1) == ([], 2)
    assert dead_machine.who_answers([], [22], 1) == ([], 0)


def test_main(run_module: Callable[..., dict[str, Any]], listener: tuple[str, int]) -> None:
    refused = run_module("_network_probe.dead_machine", name="cp3", addresses=[listener[0]], ports=[listener[1]])
    assert refused["msg"].startswith(f"cp3 is not dead: its machine answers at 127.0.0.1, port {listener[1]}")
    assert run_module("_network_probe.dead_machine", name="cp3", addresses=[])["tried"] == 0
    assert {22, 10250, 6443, 2379, 2380} == {22, *dead_machine.REACHED}
