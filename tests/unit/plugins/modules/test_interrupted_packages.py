# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module that completes packages whose installation was killed."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.interrupted_packages import JOURNAL
from ansible_collections.quorum.kubeadm.plugins.modules import interrupted_packages

from builders.modules import RunModule


def test_only_what_was_killed_is_completed(run_module: RunModule, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    calls: list[str] = []

    def run(argv: list[str], **_more: object) -> Result:
        calls.append(argv[0])
        return Result(0, "", "")

    monkeypatch.setattr(interrupted_packages, "ROOT", tmp_path)
    monkeypatch.setattr(interrupted_packages, "run", run)
    assert not run_module("interrupted_packages")["changed"]
    (tmp_path / JOURNAL).mkdir(parents=True)
    (tmp_path / JOURNAL / "0000").touch()
    assert run_module("interrupted_packages", check_mode=True)["interrupted"] and not calls
    assert run_module("interrupted_packages")["changed"] and calls == ["dpkg", "apt-get"]
