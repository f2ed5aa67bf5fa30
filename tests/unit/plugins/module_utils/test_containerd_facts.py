# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Facts about containerd's configuration."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.containerd_facts import DATABASE, read_configuration, redacted


def containerd(argv: Sequence[str], stdin: str | None = None) -> Result:
    assert (list(argv), stdin) == (["containerd", "config", "default"], None)
    return Result(0, "version = 3\n", "")


def test_a_machine_without_containerd(tmp_path: Path) -> None:
    assert read_configuration(containerd, tmp_path) == {"text": None, "unedited": None, "defaults": "", "shims": 0, "root": None, "on_trial": False}


def test_the_root_in_use_is_spelled_as_the_file_spells_it(tmp_path: Path) -> None:
    for number, name in enumerate(("containerd", "containerd-shim", "containerd-shim", "kubelet"), 1):
        (tmp_path / f"proc/{number}/fd").mkdir(parents=True)
        (tmp_path / f"proc/{number}/comm").write_text(f"{name}\n")
    (tmp_path / "link").symlink_to(tmp_path / "disk")
    (tmp_path / "proc/1/fd/3").symlink_to(f"{tmp_path}/disk{DATABASE}")
    (tmp_path / "etc/containerd").mkdir(parents=True)
    text = f'root = "{tmp_path}/link"\n'
    (tmp_path / "etc/containerd/config.toml").write_text(text)
    wanted = {"text": text, "unedited": None, "defaults": "version = 3\n", "shims": 2, "root": f"{tmp_path}/link", "on_trial": False}
    assert read_configuration(containerd, tmp_path) == wanted


@pytest.mark.parametrize(
    "line",
    [
        "password = 'hunter2'",
        'a.auth = {username = "me", password = "x\\"hunter2"}',
        'identitytoken = """\nhunter2"""',
        'Authorization = ["Basic hunter2"]',
        'env = ["KEY_PASSWORD=hunter2"]',
        'endpoint = ["https://me:hunter2@example.org"]',
    ],
)
def test_credentials_do_not_leave_the_host(line: str) -> None:
    tomllib = pytest.importorskip("tomllib", reason="Python 3.9 has no TOML parser")
    assert "hunter2" not in redacted(line) and tomllib.loads(redacted(line)).keys() == tomllib.loads(line).keys()
