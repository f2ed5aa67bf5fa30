# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The administrator's kubeconfig on the controller: its server, its mode, and nothing of it in a result."""

from __future__ import annotations

import base64
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from ansible.errors import AnsibleActionFail

from ansible_collections.quorum.kubeadm.plugins.action.fetch_kubeconfig import ActionModule

from builders.fetch_kubeconfig import KUBECONFIG, fetch


def test_a_copy_that_is_its_owners_alone(tmp_path: Path) -> None:
    dest = tmp_path / "new" / "config"
    result = fetch(dest)
    assert (result["changed"], result["dest"]) == (True, str(dest))
    assert (dest.read_text(), dest.stat().st_mode & 0o7777) == (KUBECONFIG, 0o600)
    assert "S0VZ" not in str(result)
    assert fetch(dest)["changed"] is False


def test_a_mode_that_others_can_read_is_mended(tmp_path: Path) -> None:
    dest = tmp_path / "config"
    fetch(dest)
    dest.chmod(0o644)
    assert fetch(dest)["changed"] is True
    assert dest.stat().st_mode & 0o7777 == 0o600


def test_another_server(tmp_path: Path) -> None:
    fetch(tmp_path / "config", server="203.0.113.7:6443")
    assert (tmp_path / "config").read_text() == KUBECONFIG.replace("api.example.org:16443", "203.0.113.7:6443")


def test_check_mode_writes_nothing(tmp_path: Path) -> None:
    assert fetch(tmp_path / "config", check_mode=True)["changed"] is True
    assert not (tmp_path / "config").exists()


def test_what_cannot_be_read_or_written(tmp_path: Path) -> None:
    with pytest.raises(AnsibleActionFail, match="admin.conf cannot be read: file not found"):
        fetch(tmp_path / "config", answer={"failed": True, "msg": "file not found"})
    (tmp_path / "file").write_text("")
    with pytest.raises(AnsibleActionFail, match="config cannot be written on the controller"):
        fetch(tmp_path / "file" / "config")


def test_a_deletion_that_fails_has_a_result_for_failed_when(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Ansible does not apply failed_when to an exception, which would end the reset of a broken cluster."""
    assert fetch(tmp_path / "config", answer={"failed": True, "msg": "file not found"}, state="absent")["failed"]
    (tmp_path / "config").write_text(KUBECONFIG)
    assert not fetch(tmp_path / "config", answer={"content": base64.b64encode(b"\xff").decode()}, state="absent")["changed"]
    monkeypatch.setattr(f"{ActionModule.__module__}.read", MagicMock(side_effect=PermissionError(13, "Permission denied")))
    assert fetch(tmp_path / "config", state="absent")["failed"]
