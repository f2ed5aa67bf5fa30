# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module encryption_keys: keys are made once, reach other control planes, and are never lost."""

from __future__ import annotations

import base64
import json
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.restored_node import stage_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption import encryption_at_rest, encryption_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE, KEYRING, PLAIN, UNMADE, Layout, Provider, by_mark, mark
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups
from ansible_collections.quorum.kubeadm.plugins.modules._encryption_keys import work

OWN = {"name": "own", "secret": base64.b64encode(b"o" * 32).decode()}


@pytest.fixture(autouse=True)
def _store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(backups, "DIRECTORY", tmp_path / "store")


def by(name: str, its_mark: str = UNMADE) -> Layout:
    return {"secrets": [Provider(kind="secretbox", name=name, mark=its_mark), PLAIN]}


BY_OWN = by("own", mark("own", OWN["secret"]))


def give(layout: Layout, holder: Path, root: Path, *keys: dict[str, str], check: bool = False) -> Any:
    offer = work({"state": "offered", "layout": layout}, check, run, holder)["offer"]
    return work({"state": "written", "layout": layout, "offers": [offer], "secrets": base64.b64encode(json.dumps(keys).encode())}, check, run, root)["changed"]


def test_all_control_planes_get_one_key(tmp_path: Path) -> None:
    one, other = tmp_path / "cp1", tmp_path / "cp2"
    assert [give(by("a"), one, root) for root in (other, one, other, one)] == [True, True, False, False]
    assert (one / FILE[1:]).read_text() == (other / FILE[1:]).read_text()
    assert [len(base64.b64decode(secret)) for secret in encryption_keys.held(other).values()] == [32]
    assert {(other / path[1:]).stat().st_mode & 0o777 for path in (FILE, KEYRING)} == {0o600}
    found = encryption_at_rest.read(other)["layout"]
    assert encryption_at_rest.with_marks(by("a"), found) == found != encryption_at_rest.with_marks(by("a", "12345678"), found)


def test_check_mode_writes_nothing(tmp_path: Path) -> None:
    assert give(by("a"), tmp_path, tmp_path, check=True) and not list(tmp_path.iterdir())


def test_the_key_of_a_file_without_a_keyring_is_retired_and_archived(tmp_path: Path) -> None:
    one, joiner = tmp_path / "cp1", tmp_path / "cp2"
    (one / FILE[1:]).parent.mkdir(parents=True)
    (one / FILE[1:]).write_text(encryption_keys.configuration(BY_OWN, by_mark([OWN])))
    give(by("a"), one, one)
    give(by("a"), one, joiner)
    assert OWN["secret"] not in (joiner / FILE[1:]).read_text()
    wiped = tmp_path / "wiped"
    stage_files(wiped, shared_keys.read(joiner))
    give(BY_OWN, wiped, wiped)
    assert OWN["secret"] in (wiped / FILE[1:]).read_text()


def test_a_missing_key_changes_nothing(tmp_path: Path) -> None:
    give(by("a"), tmp_path, tmp_path, OWN)
    before = (tmp_path / FILE[1:]).read_text()
    with pytest.raises(Refused, match="has the key own"):
        give(BY_OWN, tmp_path, tmp_path)
    assert (tmp_path / FILE[1:]).read_text() == before


def test_a_lost_file_is_made_again_from_the_keyring(tmp_path: Path) -> None:
    give(by("a"), tmp_path, tmp_path)
    path = tmp_path / FILE[1:]
    before = path.read_text()
    path.unlink()
    assert encryption_keys.last_written(tmp_path) == before and backups.is_latest(str(path), before.encode())


def test_a_damaged_keyring_is_kept(tmp_path: Path) -> None:
    give(BY_OWN, tmp_path, tmp_path, OWN)
    (tmp_path / KEYRING[1:]).write_text('{"keys": [')
    give(BY_OWN, tmp_path, tmp_path)
    assert [path.read_text() for path in (tmp_path / "store/backups").rglob("encryption-keys.json.*")] == ['{"keys": [']


def test_the_keyring_gets_the_inventorys_earlier_keys_but_none_that_waits_for_a_rotation(tmp_path: Path) -> None:
    earlier, coming = ({"name": name, "secret": OWN["secret"]} for name in ("earlier", "coming"))
    assert [give(BY_OWN, tmp_path, tmp_path, coming, OWN, earlier) for _run in range(2)] == [True, False]
    assert set(encryption_keys.held(tmp_path)) == set(by_mark([OWN, earlier]))
    give({"secrets": [PLAIN]}, tmp_path, tmp_path, coming)
    assert set(encryption_keys.held(tmp_path)) == set(by_mark([coming, OWN, earlier]))
