# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The module that takes a snapshot of etcd."""

from __future__ import annotations

import functools
from pathlib import Path
from types import SimpleNamespace

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_run import exclusively
from ansible_collections.quorum.kubeadm.plugins.modules import etcd_snapshot

from builders.modules import RunModule
from builders.snapshot_retention import OF_A_CLUSTER


@pytest.mark.needs("linux")
def test_it_does_not_work_beside_that_of_a_killed_run(run_module: RunModule, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(etcd_snapshot, "ROOT", tmp_path)
    monkeypatch.setattr(etcd_snapshot, "local_endpoints", lambda _root: ["https://127.0.0.1:1"])
    monkeypatch.setattr(etcd_snapshot, "exclusively", functools.partial(exclusively, patience=0))
    with exclusively(tmp_path, lock=etcd_snapshot.LOCK):
        assert run_module("etcd_snapshot", directory=str(tmp_path))["msg"].startswith("an earlier run is still taking a snapshot here")
    assert run_module("etcd_snapshot", directory=str(tmp_path))["msg"].startswith("no snapshot of etcd could be taken")


@pytest.mark.needs("linux")
@pytest.mark.parametrize(("check_mode", "count"), [(False, 1893), (True, None)])
def test_the_number_of_keys_keeps_its_released_name(run_module, tmp_path, monkeypatch, check_mode, count):
    def fetch(_endpoint, path, *_arguments, **_named):
        path.write_bytes(OF_A_CLUSTER)
        return SimpleNamespace(sha256="")

    monkeypatch.setattr(etcd_snapshot, "ROOT", tmp_path)
    monkeypatch.setattr(etcd_snapshot, "local_endpoints", lambda _root: ["https://127.0.0.1:1"])
    monkeypatch.setattr(etcd_snapshot, "client", lambda _root: None)
    monkeypatch.setattr(etcd_snapshot, "fetch", fetch)
    monkeypatch.setattr(etcd_snapshot, "tried", lambda *_arguments: SimpleNamespace(revision=7, keys=1893))
    result = run_module("etcd_snapshot", check_mode, directory=str(tmp_path), trial=True)
    assert result["key_count"] == result["keys"] == count
