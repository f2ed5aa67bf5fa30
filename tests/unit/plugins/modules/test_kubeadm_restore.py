# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The first control plane of a cluster that is restored: what kubeadm is told, and in which order."""

from __future__ import annotations

import json
import os
from collections.abc import Callable, Sequence
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot, restored_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance import procedure_lease
from ansible_collections.quorum.kubeadm.plugins.modules import _kubeadm_restore

Node = Callable[[str], Path]
PARAMS: dict[str, Any] = {
    "archive": "/srv/kubernetes.tar",
    "path": None,
    "cluster_configuration": {"kubernetesVersion": "v1.37.2", "controlPlaneEndpoint": "api.lab.test:16443"},
    "kubelet_configuration": {"failSwapOn": False},
    "init_configuration": {
        "localAPIEndpoint": {"advertiseAddress": "198.18.79.11"},
        "nodeRegistration": {"name": "cp1", "ignorePreflightErrors": ["Swap"]},
        "skipPhases": ["kubelet-finalize"],
    },
    "run": "controller/1/2/3/4",
    "_files": {f"/{path}": path for path in shared_keys.SHARED},
    "_size": 0,
    "bump": 1_000_000_000,
}


def test_what_kubeadm_is_told(tmp_path: Path, node: Node, monkeypatch: pytest.MonkeyPatch) -> None:
    done: list[str] = []
    given: list[dict[str, Any]] = []
    restored_node.stage_files(tmp_path, PARAMS["_files"])
    (tmp_path / "var/lib/quorum.kubeadm/restore/data/member").mkdir(parents=True)

    def kubeadm(argv: Sequence[str], stdin: str | None = None) -> Result:
        done.append(" ".join(argv))
        given.extend(json.loads(part) for part in (stdin or "").split("---\n") if part)
        assert (tmp_path / "etc/kubernetes/pki/sa.key").exists() and (tmp_path / "var/lib/etcd/member").is_dir()
        assert (tmp_path / "etc/kubernetes/pki/quorum.kubeadm.unfinished").exists()
        node("control_plane")
        return Result(0, "", "")

    def forget(_kubectl: Any, name: str) -> None:
        done.append(f"forget all but {name}")

    def exempt(_root: Path) -> list[str]:
        done.append("exempt")
        return []

    monkeypatch.setattr(_kubeadm_restore, "exempt", exempt)
    monkeypatch.setattr(_kubeadm_restore, "wait_ready", lambda *_arguments: done.append("ready"))
    monkeypatch.setattr(restored_node, "forget_the_past", forget)
    monkeypatch.setattr(procedure_lease, "work", lambda _kubectl, held, *_more: done.append(f"Lease of {held['procedure']}"))
    _kubeadm_restore.start(PARAMS, False, kubeadm, tmp_path)
    assert done == [
        "kubeadm init --skip-token-print --config /dev/stdin",
        "exempt",
        "kubeadm init --skip-token-print --config /dev/stdin",
        "ready",
        "kubeadm init phase upload-config kubeadm --config /dev/stdin",
        "forget all but cp1",
        "Lease of restore",
    ]
    init, cluster, kubelet, later, _cluster, _kubelet, noted = given[:7]
    assert init["nodeRegistration"]["ignorePreflightErrors"] == ["Swap", "DirAvailable--var-lib-etcd"]
    assert init["skipPhases"][:3] == later["skipPhases"][:3] == ["kubelet-finalize", "addon", "upload-config/kubeadm"]
    assert "wait-control-plane" in set(init["skipPhases"]) - set(later["skipPhases"])
    assert "kubelet-start" in set(later["skipPhases"]) - set(init["skipPhases"])
    # What the inventory skips stays skipped in the next upgrades, and nothing else.
    assert noted["skipPhases"] == ["kubelet-finalize"]
    assert (cluster["kubernetesVersion"], kubelet["failSwapOn"]) == ("v1.37.2", False)
    assert not (tmp_path / "var/lib/quorum.kubeadm/restoring").exists() and not (tmp_path / "etc/kubernetes/pki/quorum.kubeadm.unfinished").exists()
    # A run that was killed when the API server was ready has left this, and data in which others have written since; the next one has staged them again.
    for left in ("restoring", "restore/data/member"):
        (tmp_path / "var/lib/quorum.kubeadm" / left).mkdir(parents=True)
    done.clear()
    _kubeadm_restore.start({**PARAMS, "archive": ""}, False, kubeadm, tmp_path)
    assert done == ["exempt", "kubeadm init phase kubelet-finalize all --config /dev/stdin", "ready", "forget all but cp1", "Lease of restore"]
    assert list((tmp_path / "var/lib/quorum.kubeadm").iterdir()) == []


@pytest.mark.parametrize(
    ("free", "of_etcd", "lacking"),
    [
        ({"quorum.kubeadm": 7, "etcd": 3}, (), ""),
        # Three times the database, and etcd's log: it is brought, restored beside that, and grows.
        ({"quorum.kubeadm": 6, "etcd": 3}, (), "quorum.kubeadm has 6144 MiB free, and 6272 MiB are needed for a database of 2048 MiB"),
        # A disk of its own, from which old data go first.
        ({"quorum.kubeadm": 7, "etcd": 2}, (), "etcd has 2048 MiB free, and 2176 MiB are needed"),
        ({"quorum.kubeadm": 7, "etcd": 2}, ("member",), ""),
    ],
)
def test_there_is_room_before_an_archive_is_brought(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: dict[str, int], of_etcd: tuple[str, ...], lacking: str
) -> None:
    monkeypatch.setattr(os, "statvfs", lambda path: SimpleNamespace(f_bavail=free[path.name] << 18, f_frsize=4096))
    (tmp_path / "var/lib/etcd").joinpath(*of_etcd).mkdir(parents=True)
    left = tmp_path / "var/lib/quorum.kubeadm/restore/data"
    left.mkdir(parents=True)

    def ask() -> None:
        _kubeadm_restore.prepare({**PARAMS, "_size": 2 << 30}, False, nobody, tmp_path)

    if lacking:
        with pytest.raises(etcd_snapshot.NoRoomError, match=lacking):
            ask()
    else:
        ask()
    assert not left.exists()


def nobody(argv: Sequence[str], stdin: str | None = None) -> Result:
    """What runs nothing."""
    raise AssertionError(argv, stdin)


def test_check_mode_shows_what_would_be_run(tmp_path: Path) -> None:
    assert _kubeadm_restore.prepare(PARAMS, True, nobody, tmp_path) == {"changed": True, "revision": None}
    shown = _kubeadm_restore.start(PARAMS, True, nobody, tmp_path)["diff"]["prepared"]
    assert shown.startswith("kubeadm init --skip-token-print\n") and list(tmp_path.iterdir()) == []


def test_kubeadm_gets_no_further_names_beside_all() -> None:
    registration = {"name": "cp1", "ignorePreflightErrors": ["all"]}
    init = _kubeadm_restore.documents({**PARAMS, "init_configuration": {**PARAMS["init_configuration"], "nodeRegistration": registration}})[0]
    assert init["nodeRegistration"]["ignorePreflightErrors"] == ["all"]
