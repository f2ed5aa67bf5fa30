# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What rotate_encryption_key asks of a control plane and of a dedicated etcd host when the keys stay, by what the search of etcd's files finds."""

from __future__ import annotations

import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml

from builders import lost_connections as stubs
from builders.task_files import ROOT

pytestmark = pytest.mark.slow

PLAYBOOK = "rotate_encryption_key.yml"
PLAIN = {"secrets": [{"kind": "identity", "name": "", "mark": ""}]}


def run(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, found: list[str]) -> Any:
    shutil.copytree(ROOT / "playbooks", tmp_path, dirs_exist_ok=True)
    answer = {"prefix": "/registry", "found": found, "moment": [1, 2]}
    monkeypatch.setattr(stubs, "ANSWER", {**stubs.ANSWER, **answer})
    hosts = stubs.inventory([90, 91])
    plan = hosts["all"]["vars"]["planned"]["plan"]
    plan |= {"primary": "n90", "etcd_hosts": {"n91": plan["nodes"].pop("n91")}, "etcd": {"serving": {"n91": "s91"}}}
    plan["order"]["etcd"] = ["n91"]
    plan["encryption"] = {
        **dict.fromkeys(["written", "described"], PLAIN),
        **{"readable": {"n90": PLAIN}, "resources": ["secrets"], "retired": [], "encrypts": True, "members": ["n91"], "new_key": "", "holders": ["n90"]},
    }
    hosts["all"]["vars"]["walk"]["visits"]["workers"] = []
    hosts |= {"workers": {}, "control_planes": {"hosts": {"n90": None}}, "etcd": {"hosts": {"n91": None}}}
    hosts["visited_control_planes"] = {"hosts": {"n91": None, "n90": None}}
    _look, check, _begin, rotate, erase, _end, last = yaml.safe_load((tmp_path / PLAYBOOK).read_text(encoding="utf-8"))
    last["tasks"].pop()
    return stubs.run(tmp_path, [check, rotate, erase, last], hosts, PLAYBOOK)


def test_nothing_is_erased_where_a_host_only_returns_to_service(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Without a rewrite, there is no moment up to which to erase."""
    done = run(tmp_path, monkeypatch, [])
    assert done.code == 0, done.output
    assert [call for call in done.calls["91"] if "old_values" in call] == ["_etcd_old_values"]


def test_old_values_are_erased_after_a_rewrite_although_no_key_changes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    done = run(tmp_path, monkeypatch, ["db has a Secret"])

    assert [call.removeprefix("_etcd_old_values") for call in done.calls["91"] if "old_values" in call] == ["", ":noted", ":erased", ""], done.output
    assert done.calls["91"].index("maintenance_gate") < done.calls["91"].index("_etcd_old_values:erased")
    assert done.calls["90"].count("object_rewrite") == 2
    assert "since on n91 db has a Secret" in done.output
    # The stub finds the value in the last search too.
    assert done.code != 0 and "db has a Secret. Run" in done.output
