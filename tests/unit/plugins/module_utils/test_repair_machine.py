# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Full and read-only file systems, wherever a node keeps its data."""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._repair import machine


@pytest.mark.parametrize(
    ("path", "megabytes", "inodes", "flags", "detail"),
    [
        ("/data/etcd", (500, 60), (9000, 8000), 0, "60 of 500 MiB free"),
        ("/data/images", (9000, 0), (9000, 8000), 0, "0 of 9000 MiB free"),
        ("/var/log", (9000, 8000), (9000, 3), 0, "3 of 9000 inodes free"),
        ("/etc", (9000, 8000), (9000, 8000), os.ST_RDONLY, "mounted read-only"),
        # Small, large, and without a count of inodes.
        ("/etc/kubernetes", (10, 9), (90, 50), 0, None),
        ("/var/lib/kubelet", (900000, 9000), (0, 0), 0, None),
    ],
)
def test_disks(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, path: str, megabytes: tuple[int, int], inodes: tuple[int, int], flags: int, detail: str | None
) -> None:
    for name, text in {"etc/kubernetes/manifests/etcd.yaml": "- --data-dir=/data/etcd\n", "etc/containerd/config.toml": 'root = "/data/images"'}.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text)

    def statvfs(asked: Path) -> os.statvfs_result:
        if asked != tmp_path / path[1:]:
            raise FileNotFoundError
        return os.statvfs_result((2**20, 2**20, *megabytes, megabytes[1], *inodes, inodes[1], flags, 255))

    monkeypatch.setattr(os, "statvfs", statvfs)
    monkeypatch.setattr(os, "access", lambda _path, _mode: not flags)
    assert machine.read(tmp_path, False) == ([{"path": path, "state": "read-only" if flags else "full", "detail": detail}] if detail else [])
