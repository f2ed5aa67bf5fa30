# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The age and the origin of a snapshot, from records of a cluster with Kubernetes 1.37."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import struct
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import checksum
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import MAGIC
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.scheduled_snapshots import DIRECTORY
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd import snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.readers import read_damage

CAPTURED = json.loads((Path(__file__).parents[2] / "fixtures/etcd/key_values.json").read_text(encoding="utf-8"))
BINDING, ROOT_CA, LEASE = (base64.b64decode(CAPTURED[key]) for key in sorted(CAPTURED))
RENEWED, CA = 1_798_717_435, "sha256:3d380e979c2141364e591d48c35a4198c3ff5b54c650eb937bc0c625d09b5bef"
PAGE, MODIFIED = 16384, 1_900_000_000


def leaf(pairs):
    elements, data = b"", b""
    for number, (key, value) in enumerate(pairs):
        elements += struct.pack("=IIII", 0, 16 * (len(pairs) - number) + len(data), len(key), len(value))
        data += key + value
    return struct.pack("=QHHI", 0, 2, len(pairs), 0) + elements + data


def write(root, *records):
    """A snapshot in bbolt's layout: two headers, the buckets, and one page of revisions."""
    header = struct.pack("=16xIII4xQ16xQQ", MAGIC, 2, PAGE, 2, 4, 1)
    header += struct.pack("=Q", checksum(header[16:]))
    revisions = leaf([(number.to_bytes(8, "big"), record) for number, record in enumerate(records, 1)])
    content = b"".join(page.ljust(PAGE, b"\0") for page in (header, header, leaf([(b"key", struct.pack("=QQ", 3, 0))]), revisions))
    path = root / DIRECTORY / "own.db"
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content + hashlib.sha256(content).digest())
    os.utime(path, (MODIFIED, MODIFIED))
    return path


def read(root):
    (found,) = read_damage(root, True)["snapshots"]["files"]
    return found


def test_the_age_is_that_of_the_data_and_not_of_the_file(tmp_path):
    write(tmp_path, BINDING, ROOT_CA, LEASE, BINDING)
    expected = {"revision": 4, "written": RENEWED, "cas": [CA], "empty": False, "damaged": False}
    assert read(tmp_path) == {"path": f"/{DIRECTORY}/own.db", "members": [], **expected}


def test_with_encrypted_leases_it_is_that_of_the_file(tmp_path):
    write(tmp_path, BINDING, LEASE.replace(b"k8s\0", b"k8s:"))
    assert (read(tmp_path)["written"], read(tmp_path)["cas"]) == (MODIFIED, [])


def test_one_without_kubeadms_objects_is_empty(tmp_path):
    write(tmp_path, ROOT_CA, LEASE)
    assert read(tmp_path)["empty"]


@pytest.mark.parametrize("damage", [lambda content: content[:-9000], lambda content: content.replace(b"scheduler", b"schedulex"), lambda _content: b""])
def test_a_damaged_one(tmp_path, damage):
    path = write(tmp_path, BINDING, ROOT_CA, LEASE)
    path.write_bytes(damage(path.read_bytes()))
    assert read(tmp_path)["damaged"]


@pytest.mark.parametrize(
    ("member", "is_read"),
    [
        ({"quorum": True, "members": [1, 2, 3]}, False),
        ({"quorum": True, "members": [1], "empty": False}, False),
        ({"quorum": True, "members": [1], "empty": True}, True),
        ({"quorum": False}, True),
    ],
)
def test_nothing_is_read_while_the_member_serves_the_cluster(tmp_path, member, is_read):
    write(tmp_path, BINDING)
    assert bool(snapshots.read(tmp_path, True, member)) == is_read
