# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives of a snapshot that etcd 3.7.0 gave: what they hold, who can read them, and what is not taken for one."""

from __future__ import annotations

import gzip
import hashlib
import os
import subprocess
import tarfile
from datetime import datetime, timezone
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import taken_at
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Archive, archive_name, surplus, write, written
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

from builders.snapshot_archive import CONTENTS, KEY, PART, SNAPSHOT, cipher, described, loader, parts


@pytest.fixture(name="sealed")
def sealed_archive(tmp_path: Path) -> Path:
    write(tmp_path / "sealed.tar", described(True), CONTENTS, parts(), lambda text: vault.encrypt(loader("right"), text))
    return tmp_path / "sealed.tar"


@pytest.fixture(name="plain")
def plain_archive(tmp_path: Path) -> Path:
    write(tmp_path / "plain.tar", described(False), CONTENTS, parts(), None)
    return tmp_path / "plain.tar"


def test_what_was_written_is_read(sealed: Path, plain: Path) -> None:
    for path in (sealed, plain):
        archive = Archive(path, cipher("right"))
        archive.verify()
        assert b"".join(gzip.decompress(part) for part in archive.parts()) == SNAPSHOT
        assert archive.contents["files"] == CONTENTS["files"] and archive.contents["cluster"] == CONTENTS["cluster"]
        assert archive.description["members"] == [{"name": "cp1", "address": "198.18.64.11"}, {"name": "cp2", "address": "fd00::12"}]
        assert taken_at(archive.description) == datetime(2026, 11, 28, 17, tzinfo=timezone.utc)
        assert path.stat().st_mode & 0o777 == 0o600 and [other.name for other in path.parent.glob(".*")] == []


def test_nothing_in_it_can_be_read_without_the_password(sealed: Path) -> None:
    content = sealed.read_bytes()
    assert KEY.encode() not in content and SNAPSHOT[:PART] not in content
    with tarfile.open(sealed) as tar:
        for member in tar.getmembers():
            file = tar.extractfile(member)
            assert file is not None and not file.read().startswith(b"\x1f\x8b"), member.name
    for password, words in (("wrong", "no vault password of this run is the one"), (None, "has no vault password: add --ask-vault-pass")):
        with pytest.raises(RefusedValue, match=words):
            Archive(sealed, cipher(password))


def test_a_person_can_open_one_that_is_not_encrypted(plain: Path, tmp_path: Path) -> None:
    subprocess.run(f"tar -xf {plain} && sha256sum --check --quiet SHA256SUMS && cat etcd/*.gz | gunzip > etcd.db", shell=True, cwd=tmp_path, check=True)
    assert etcd_snapshot.verify(tmp_path / "etcd.db").size == len(SNAPSHOT) - 32


def test_a_flipped_bit_is_noticed_wherever_it_is(sealed: Path, plain: Path) -> None:
    for path in (sealed, plain):
        whole = path.read_bytes()
        with tarfile.open(path) as tar:
            places = [(member.offset_data, member.name) for member in tar.getmembers() if member.size]
        assert len(places) > 8
        for place, name in places:
            damaged = bytearray(whole)
            damaged[place + 9] ^= 1
            path.write_bytes(damaged)
            with pytest.raises(RefusedValue, match="damaged|not a complete archive|cannot be decrypted"):
                Archive(path, cipher("right")).verify()
                pytest.fail(f"nobody noticed it in {name}")


def test_who_mends_the_sums_does_not_mend_the_seal(sealed: Path, tmp_path: Path) -> None:
    """Two parts change places, and the list of sums says so too."""
    members: dict[str, bytes] = {}
    with tarfile.open(sealed) as tar:
        for member in tar.getmembers():
            file = tar.extractfile(member)
            members[member.name] = file.read() if file else b""
    first, second = "etcd/00000.gz.sealed", "etcd/00001.gz.sealed"
    members[first], members[second] = members[second], members[first]
    sums = "".join(f"{hashlib.sha256(content).hexdigest()}  {name}\n" for name, content in members.items() if name != "SHA256SUMS")
    members["SHA256SUMS"] = sums.encode()
    with tarfile.open(tmp_path / "forged.tar", "w") as tar:
        for name, content in members.items():
            path = tmp_path / "member"
            path.write_bytes(content)
            tar.add(path, name)
    with pytest.raises(RefusedValue, match="part 0 of the database is not the one that was written"):
        Archive(tmp_path / "forged.tar", cipher("right")).verify()


@pytest.mark.parametrize("share", [0, 0.01, 0.3, 0.6, 1])
def test_one_that_is_cut_short_is_none(sealed: Path, share: float) -> None:
    with tarfile.open(sealed) as tar:
        last = tar.getmembers()[-1].offset_data
    os.truncate(sealed, int(share * last))
    with pytest.raises(RefusedValue, match="not a complete archive"):
        Archive(sealed, cipher("right"))


def test_a_file_that_is_not_there(tmp_path: Path) -> None:
    with pytest.raises(RefusedValue, match="there is no .*none.tar on the controller"):
        Archive(tmp_path / "none.tar", cipher(None))


def test_a_database_that_changed_on_its_way_is_not_archived(tmp_path: Path) -> None:
    with pytest.raises(RefusedValue, match="does not match the hash that etcd gave it"):
        write(tmp_path / "short.tar", described(False), CONTENTS, parts()[:-1], None)
    assert list(tmp_path.iterdir()) == []


def test_the_newest_archives_of_this_cluster_stay(tmp_path: Path) -> None:
    names = [archive_name("a", datetime(2026, 11, day, tzinfo=timezone.utc)) for day in (3, 1, 2)]
    others = [archive_name("a-b", datetime(2026, 11, 1, tzinfo=timezone.utc)), "a-notes.tar"]
    for name in (*names, *others):
        (tmp_path / name).touch()
    assert [path.name for path in surplus(tmp_path, "a", 1)] == ["a-20261102T000000Z.tar", "a-20261101T000000Z.tar"]
    # Of a run that was killed, and of one that is at work.
    for day in (2, 4):
        (tmp_path / f".a-2026110{day}T120000Z.tar.partial").touch()
    assert [path.name for path in surplus(tmp_path, "a", 3)] == [".a-20261102T120000Z.tar.partial"]


def test_what_is_said_of_one(sealed: Path) -> None:
    said = "\n".join(written(sealed, described(True), 4 << 20, [Path("/srv/old.tar")]))
    assert "revision 2, 1 keys" in said and "4.0 MiB" in said and "encrypted by Ansible's vault" in said and "old.tar" in said
    assert "NOT encrypted" in "\n".join(written(sealed, described(False), 1, []))


def test_the_snapshot_is_extracted_once_and_replaces_no_other_file(sealed: Path, tmp_path: Path) -> None:
    archive, file = Archive(sealed, cipher("right")), tmp_path / "etcd.db"
    assert archive.extract(file, check_mode=True)
    assert not file.exists()
    assert archive.extract(file)
    assert (file.read_bytes(), file.stat().st_mode & 0o777) == (SNAPSHOT, 0o600)
    assert not archive.extract(file)
    file.write_text("mine")
    with pytest.raises(RefusedValue, match="is not this snapshot"):
        archive.extract(file)
    assert file.read_text() == "mine"
