# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A damaged archive gets a message, quickly and in little memory. An intact one opens however it was packed."""

from __future__ import annotations

import contextlib
import copy
import gzip
import json
import os
import random
import subprocess
import tarfile
import tracemalloc
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import description_of, matches_sums
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import from_archive

from builders.cluster_plan import CLUSTER
from builders.damaged_archives import MEMBERS, WHOLE, packed
from builders.restoration import DEAD, WORKING, restored
from builders.snapshot_archive import SNAPSHOT, cipher

ODD_VALUES: list[Any] = [None, True, -1, 0, 1, 1.5, 10**30, "", "x", "x" * 5000, "\ud800", "[", [], [None], {}, {"a": None}]


def with_fields(name: str, **fields: Any) -> dict[str, bytes]:
    return {name: json.dumps({**json.loads(MEMBERS[name]), **fields}).encode()}


def refusal(path: Path) -> str:
    tracemalloc.start()
    try:
        with pytest.raises(RefusedValue) as refused:
            from_archive(str(path), cipher(None), scratch=str(path.parent))
        assert tracemalloc.get_traced_memory()[1] < 32 << 20
    finally:
        tracemalloc.stop()
    assert str(path) in str(refused.value) and len(str(refused.value)) < 500
    return str(refused.value)


@pytest.mark.parametrize(
    "command",
    [
        "gzip < ../a.tar > ../b",
        "tar -cf ../b .",
        "tar -czf ../b .",
        "tar --format=pax -cf ../b -C .. unpacked",
        "touch ._snapshot.json; find . -type f | sort -r | tar -czf ../b -T -",
    ],
)
def test_an_intact_archive_opens_however_it_was_packed(tmp_path: Path, command: str) -> None:
    original = from_archive(str(packed(tmp_path / "a.tar", {})), cipher(None))
    subprocess.run(f"mkdir unpacked; cd unpacked; tar -xf ../a.tar; {command}", shell=True, cwd=tmp_path, check=True)
    assert from_archive(str(tmp_path / "b"), cipher(None)) == {**original, "path": str(tmp_path / "b")}
    assert original["sha256"] == SNAPSHOT[-32:].hex() and matches_sums(tmp_path / "b") and description_of(tmp_path / "b")


BOMB = "a0: &a0 [1]\n" + "".join(f"a{level + 1}: &a{level + 1} [{f'*a{level},' * 10}]\n" for level in range(9))
DAMAGE = {
    "snapshot.json is not a JSON object": {"snapshot.json": b"[]"},
    "snapshot.json is not JSON": {"snapshot.json": b"[" * 100_000},
    "part_size in snapshot.json": with_fields("snapshot.json", part_size=0),
    "size in snapshot.json": with_fields("snapshot.json", size=10**30),
    "taken in snapshot.json": with_fields("snapshot.json", taken="yesterday"),
    "key in secrets.json": with_fields("secrets.json", key="00" * 32),
    "secrets.json has more than 2000000 values": {"secrets.json": b"[" + b"[]," * 2**20 + b"[]]"},
    "nodes[0] in secrets.json": with_fields("secrets.json", cluster={**WHOLE["cluster"], "nodes": [7]}),
    "documents.cluster in secrets.json": with_fields("secrets.json", cluster={**WHOLE["cluster"], "documents": {**CLUSTER["documents"], "cluster": BOMB}}),
    "does not have the size": {**with_fields("snapshot.json", size=2**35), "etcd/00000.gz": gzip.compress(bytes(2**20)) * 900},
}


@pytest.mark.parametrize("words", DAMAGE)
def test_damage_is_named(tmp_path: Path, words: str) -> None:
    assert words in refusal(packed(tmp_path / "a.tar", DAMAGE[words]))


@pytest.mark.parametrize("name", ["kubelet", "kube_proxy"])
def test_a_config_map_that_an_edit_had_broken_counts_as_missing(tmp_path: Path, name: str) -> None:
    """A cluster works with it for months, and uploads archives."""
    broken = {**WHOLE["cluster"], "documents": {**CLUSTER["documents"], name: "mode: [a"}}
    snapshot = from_archive(str(packed(tmp_path / "a.tar", with_fields("secrets.json", cluster=broken))), cipher(None))
    assert snapshot["cluster"] and snapshot["cluster"]["documents"] == {**CLUSTER["documents"], name: None}
    assert restored({**DEAD, **WORKING}, snapshot)["restore"]["path"] == snapshot["path"]


@pytest.mark.parametrize("name", ["snapshot.json", "secrets.json", "SHA256SUMS", "files/etc/kubernetes/pki/ca.key", "etcd/00000.gz"])
@pytest.mark.parametrize("kind", [tarfile.REGTYPE, tarfile.XHDTYPE, tarfile.GNUTYPE_LONGNAME, tarfile.SYMTYPE])
def test_a_member_of_4_gib_is_not_read(tmp_path: Path, name: str, kind: bytes) -> None:
    path, member = packed(tmp_path / "a.tar", {}), tarfile.TarInfo(name)
    member.size, member.type, member.linkname = 4 << 30, kind, name
    with tarfile.open(path) as tar:
        start = tar.getmember(name).offset
        end = tar.getmember(name).offset_data + -(-len(MEMBERS[name]) // 512) * 512
    whole = path.read_bytes()
    with path.open("wb") as file:
        file.write(whole[:start] + member.tobuf())
        file.seek(member.size, os.SEEK_CUR)
        file.write(whole[end:])
    assert ("has 4294967296 bytes" if kind == tarfile.REGTYPE else "not a complete archive") in refusal(path)
    assert not matches_sums(path)


def test_gzip_is_not_expanded_without_end(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.tar_members.TEXT", 0)
    (tmp_path / "a.tar.gz").write_bytes(gzip.compress(bytes(2**20)) * 1024)
    assert "expands to more than 10 MiB" in refusal(tmp_path / "a.tar.gz")


def test_files_are_not_listed_without_end(tmp_path: Path) -> None:
    (tmp_path / "a.tar").write_bytes(tarfile.TarInfo("a").tobuf() * 20_000)
    assert "more than 10000 files" in refusal(tmp_path / "a.tar")


def test_a_pipe_is_not_waited_for(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "a.tar")
    assert "is not a file" in refusal(tmp_path / "a.tar")


def places(value: Any) -> Iterator[tuple[Any, Any]]:
    for key in value if isinstance(value, dict) else range(min(len(value), 1)) if isinstance(value, list) else ():
        yield value, key
        yield from places(value[key])


def planned_or_refused(path: Path) -> bool:
    """Any other exception is a traceback."""
    description_of(path)
    matches_sums(path)
    with contextlib.suppress(Refused):
        return bool(restored({**DEAD, **WORKING}, from_archive(str(path), cipher(None))))
    return False


@pytest.mark.parametrize("name", ["snapshot.json", "secrets.json"])
def test_any_value_may_be_wrong_or_missing(tmp_path: Path, name: str) -> None:
    chance, original = random.Random(name), json.loads(MEMBERS[name])
    assert planned_or_refused(packed(tmp_path / "a.tar", {}))
    outcomes = set()
    for number in range(len(list(places(original)))):
        for value in (..., *chance.sample(ODD_VALUES, 2)):
            document = copy.deepcopy(original)
            parent, key = list(places(document))[number]
            parent[key] = value
            if value is ...:
                del parent[key]
            outcomes.add(planned_or_refused(packed(tmp_path / "a.tar", {name: json.dumps(document).encode()})))
    assert outcomes == {False, True}


@pytest.mark.parametrize("is_gzipped", [False, True])
def test_any_byte_may_be_wrong(tmp_path: Path, is_gzipped: bool) -> None:
    """Also in a header whose checksum matches."""
    chance, path = random.Random(is_gzipped), packed(tmp_path / "a.tar", {})
    whole, original = path.read_bytes(), from_archive(str(path), cipher(None))
    with tarfile.open(path) as tar:
        headers = [member.offset for member in tar]
    refused = 0
    for _round in range(300):
        content, start = bytearray(whole), chance.choice(headers)
        content[start + chance.choice([*range(124, 136), *[156] * 12, *range(0, 512, 40)])] = chance.choice(b"\0\x80\xff-01257LKSxg")
        content[start + 148 : start + 156] = b" " * 8
        content[start + 148 : start + 155] = b"%06o\0" % sum(content[start : start + 512])
        content = bytearray(gzip.compress(content, 1, mtime=0)) if is_gzipped else content
        if chance.random() < 0.3:
            place = chance.randrange(len(content))
            content[place : chance.choice([place + 1, len(content)])] = chance.randbytes(1)
        path.write_bytes(content)
        try:
            assert from_archive(str(path), cipher(None)) == original
        except RefusedValue:
            refused += 1
    assert 100 < refused < 300
