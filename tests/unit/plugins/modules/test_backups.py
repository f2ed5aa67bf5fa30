# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that the collection did not write are copied before they are replaced."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_run

from builders.modules import RunModule

pytestmark = pytest.mark.usefixtures("everything_is_roots")


def write(run_module: RunModule, module: str, path: Path, content: str, check_mode: bool = False) -> dict[str, Any]:
    files = [{"path": str(path), "content": content}]
    arguments: dict[str, Any] = {"files": files} if module == "config_files" else {"path": "/srv/bundle", "files": [], "_wanted": [], "texts": files}
    return run_module(module, check_mode=check_mode, **arguments)


@pytest.mark.parametrize("module", ["config_files", "bundle_files"])
def test_a_foreign_file_is_copied_with_its_mode_away_from_its_directory(run_module: RunModule, tmp_path: Path, backup_directory: Path, module: str) -> None:
    path = tmp_path / "haproxy.cfg"
    path.write_text("the owner's\n")
    path.chmod(0o640)
    checked = write(run_module, module, path, "ours\n", check_mode=True)
    assert not backup_directory.exists()
    done = write(run_module, module, path, "ours\n")
    copy = Path(done["backups"][str(path)])
    assert (copy.read_text(), copy.stat().st_mode & 0o777, path.read_text()) == ("the owner's\n", 0o640, "ours\n")
    assert checked["backups"] == done["backups"] and done["warnings"][-1].endswith(f"a copy is kept as {copy}")
    assert list(tmp_path.iterdir()) == [path] and (backup_directory / "backups").stat().st_mode & 0o777 == 0o700


def test_our_own_file_is_copied_only_after_an_edit(run_module: RunModule, tmp_path: Path) -> None:
    path = tmp_path / "config.toml"
    assert [write(run_module, "config_files", path, f"# Managed by quorum.kubeadm\n{number}\n")["backups"] for number in (1, 2)] == [{}, {}]
    copies = []
    for edit in ("first", "second"):
        path.write_text(f"# Managed by quorum.kubeadm\n{edit}\n")
        assert backups.is_unedited(str(path), path.read_bytes()) is False
        copies += write(run_module, "config_files", path, "3\n")["backups"].values()
    assert [Path(copy).read_text().split()[-1] for copy in copies] == ["first", "second"]


def test_retired_encryption_keys_are_not_copied(run_module: RunModule, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "encryption.json"
    path.write_text("old key")
    monkeypatch.setattr(backups, "ENCRYPTION_FILE", str(path))
    assert write(run_module, "config_files", path, "new key")["backups"] == {}


def test_what_kubeadm_writes_for_us_is_ours_until_it_is_edited(run_module, tmp_path, monkeypatch):
    path = tmp_path / "kubeadm-flags.env"
    monkeypatch.setattr(kubeadm_run, "GENERATED", [path])

    def is_copied_after_kubeadm_has_written(content):
        kubeadm_run.kubeadm(lambda _argv, _stdin: Result(0, str(path.write_text(content)), ""), ["upgrade", "node"], [])
        return bool(write(run_module, "config_files", path, "wanted\n", check_mode=True)["backups"])

    assert not is_copied_after_kubeadm_has_written("--old\n")
    assert not is_copied_after_kubeadm_has_written("--new\n")
    path.write_text("--new --by-hand\n")
    assert is_copied_after_kubeadm_has_written("--new --by-hand\n")
    assert is_copied_after_kubeadm_has_written("--newer --by-hand\n")
