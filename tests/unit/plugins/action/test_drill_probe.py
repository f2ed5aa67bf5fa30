# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of a client starts the module unless its records show that nothing has failed since the last check."""

from __future__ import annotations

import subprocess
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.action import _drill_probe
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import Client

from builders.actions import run_action

GOOD = [("b", 0.0), ("r", 1.0, 1.1, None), ("w", 1.0, 1.1, None, 1), ("d", 1.0, 1.1, "connect: reset", "cp1")]
READ, WRITE = ("r", 2.0, 2.1, "null, 401", None), ("w", 2.0, 2.1, "write: 403", 2)


@pytest.mark.parametrize(
    ("state", "records", "checked", "starts"),
    [
        ("checked", GOOD, None, False),
        ("checked", [*GOOD, READ, *GOOD], 5, False),
        ("checked", [*GOOD, READ, *GOOD], 4, True),
        ("checked", [*GOOD * 3, WRITE], 9, True),
        ("checked", [WRITE], None, True),
        ("checked", None, None, True),
        ("absent", GOOD, None, True),
    ],
)
def test_when_the_module_starts(tmp_path, state, records, checked, starts):
    directory = tmp_path / "it's $HOME"
    directory.mkdir()
    for record in records or ():
        with (directory / "client.jsonl").open("a") as file:
            Client.record(SimpleNamespace(_file=file), *record)
    if checked:
        (directory / "client.checked").write_text(str(checked))
    result = run_action(
        _drill_probe,
        {"state": state, "name": "client", "directory": str(directory)},
        _low_level_execute_command=lambda command: {"rc": subprocess.call(["sh", "-c", command])},
        _execute_module=lambda **_named: {"harm": ["of the module"]},
    )
    assert result["harm"] == (["of the module"] if starts else [])
