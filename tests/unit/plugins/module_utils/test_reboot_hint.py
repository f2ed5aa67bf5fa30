# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Enterprise Linux asks for a reboot with and without dnf-utils."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.reboot_hint import reboot_required


@pytest.mark.parametrize(("tool", "installed", "required"), [(127, 1001, True), (127, 999, False), (0, 1001, False), (1, 999, True)])
def test_rpm_is_asked_where_needs_restarting_is_missing(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, tool: int, installed: int, required: bool) -> None:
    monkeypatch.setattr(Process, "started", lambda _self: 1000.0)
    (tmp_path / "usr/bin").mkdir(parents=True)
    (tmp_path / "usr/bin/dnf").touch()
    answers = {"needs-restarting": Result(tool, "", ""), "rpm": Result(1, f"500\n{installed}\npackage kernel-rt is not installed\n", "")}
    assert reboot_required(lambda argv, **_more: answers[argv[0]], True, tmp_path) is required
    assert not reboot_required(lambda argv, **_more: answers[argv[0]], False, tmp_path)
