# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcdutl out of etcd's image: how it is run, and what is left when it is not."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcdutl
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result

IMAGE = "registry.k8s.io/etcd:3.7.0-0"
PLACE = etcdutl.Place("cp1", "https://198.18.64.11:2380", "new")


class Node:
    """A node whose containerd mounts images, and an etcdutl that answers as that of etcd 3.7.0."""

    def __init__(self, root: Path, broken: str = "", program: str = etcdutl.PROGRAM) -> None:
        self.program = program
        self.mount = root / etcdutl.MOUNT
        self.broken = broken
        self.calls: list[str] = []

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        words = " ".join(argv[6:] if argv[0] == "ctr" else argv[1:])
        self.calls.append(words)
        if self.broken and self.broken in words:
            return Result(1, "", f"time=now level=info\nError: {self.broken} is broken\n")
        if words.startswith("mount"):
            program = self.mount / self.program
            program.parent.mkdir(parents=True)
            program.touch()
        if words.startswith("unmount"):
            for path in sorted(self.mount.rglob("*"), reverse=True):
                path.rmdir() if path.is_dir() else path.unlink()
        return Result(0, '{"hash":1690317127,"revision":48213,"totalKey":1893,"totalSize":20480,"version":"3.7.0"}\n', "")


def test_a_member_of_a_new_cluster(tmp_path: Path) -> None:
    node = Node(tmp_path)
    with etcdutl.etcdutl(IMAGE, node, tmp_path) as program:
        etcdutl.restore(program, Path("/etcd.db"), tmp_path / "data", PLACE, node, hashed=False)
        assert etcdutl.status(program, Path("/etcd.db"), node) == (48213, 1893)
    mounted, restored, _status, unmounted = node.calls
    assert mounted == f"mount {IMAGE} {tmp_path}/run/quorum.kubeadm.etcdutl" and unmounted.startswith("unmount --rm") and not node.mount.exists()
    assert "--initial-cluster cp1=https://198.18.64.11:2380 --initial-cluster-token new" in restored
    # Without these two, whoever watches the cluster would never hear of what is restored.
    assert "--bump-revision 1000000000 --mark-compacted" in restored and restored.endswith("--skip-hash-check")


def test_an_image_of_etcd_3_5_has_only_etcdctl(tmp_path):
    with etcdutl.etcdutl("registry.k8s.io/etcd:3.5.21-0", Node(tmp_path, program="usr/local/bin/etcdctl"), tmp_path) as program:
        assert program == f"{tmp_path}/{etcdutl.MOUNT}/usr/local/bin/etcdctl"


def test_it_begins_as_far_after_the_snapshot_as_it_is_told(tmp_path: Path) -> None:
    node = Node(tmp_path)
    with etcdutl.etcdutl(IMAGE, node, tmp_path) as program:
        etcdutl.restore(program, Path("/etcd.db"), tmp_path / "data", PLACE, node, bump=2_000_000_000)
    assert node.calls[1].endswith("--bump-revision 2000000000 --mark-compacted")


def test_what_a_killed_run_has_mounted_is_in_nobodys_way(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node(["ctr", "", "", "", "", "", "mount"])
    with etcdutl.etcdutl(IMAGE, node, tmp_path):
        assert [call.split()[0] for call in node.calls] == ["mount", "unmount", "mount"]


@pytest.mark.needs("linux")
def test_what_a_run_that_was_cut_off_still_reads_stays_mounted(tmp_path: Path) -> None:
    """Of a large database, longer than the next run takes to come here."""
    node = Node(tmp_path)
    with etcdutl.etcdutl(IMAGE, node, tmp_path):
        with pytest.raises(etcdutl.EtcdutlError, match="still processing a snapshot here after 0 seconds"), etcdutl.etcdutl(IMAGE, node, tmp_path, patience=0):
            pass
        assert [call.split()[0] for call in node.calls] == ["mount"]
    with etcdutl.etcdutl(IMAGE, node, tmp_path, patience=0):
        pass


@pytest.mark.parametrize("broken", ["mount", "restore"])
def test_its_own_words_are_told_and_nothing_stays_mounted(tmp_path: Path, broken: str) -> None:
    node = Node(tmp_path, broken)
    with pytest.raises(etcdutl.EtcdutlError, match=f"Error: {broken} is broken"), etcdutl.etcdutl(IMAGE, node, tmp_path) as program:
        etcdutl.restore(program, Path("/etcd.db"), tmp_path / "data", PLACE, node)
    assert not node.mount.exists()
