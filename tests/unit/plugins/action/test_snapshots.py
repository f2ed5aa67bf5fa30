# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A snapshot on its way to the controller and back: whole, encrypted, and shown to nobody."""

from __future__ import annotations

import base64
import gzip
import hashlib
import tracemalloc
from pathlib import Path
from types import ModuleType
from typing import Any
from unittest.mock import MagicMock

import pytest
from ansible.errors import AnsibleActionFail
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret
from ansible.template import Templar

from ansible_collections.quorum.kubeadm.plugins.action import _kubeadm_restore, cluster_info
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot import snapshot_action
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import file_parts

from builders.damaged_archives import WHOLE

ANSWER = gzip.decompress((Path(__file__).parents[2] / "fixtures" / "upgrade" / "snapshot.json.gz").read_bytes()).splitlines(keepends=True)
SNAPSHOT = b"".join(etcd_snapshot.blobs(ANSWER))
DOCUMENTS = {"cluster": "kind: ClusterConfiguration\nkubernetesVersion: v1.37.2\n", "kubelet": "kind: KubeletConfiguration\nmaxPods: 77\n", "kube_proxy": None}


class Host:
    """A host whose modules read and write files; it notes what they are told, and whether anybody could see it."""

    def __init__(self, root: Path, password: str | None) -> None:
        self.root = root
        self.calls: list[tuple[str, dict[str, Any]]] = []
        self.answer: dict[str, Any] = {"changed": True}
        self.files = {"/etc/kubernetes/pki/ca.key": "the key"}
        self.play = MagicMock(no_log=False)
        self.loader = DataLoader()
        self.loader.set_vault_secrets([("default", VaultSecret(password.encode()))] if password else [])

    def execute(self, module_name: str, module_args: dict[str, Any], task_vars: Any) -> dict[str, Any]:
        name = module_name.rpartition(".")[2]
        assert self.play.no_log is True
        self.calls.append((name, module_args))
        if name == "_shared_keys":
            return {"files": self.files}
        if name != "_file_part":
            return self.answer
        path = self.root / module_args["path"].lstrip("/")
        if "content" not in module_args:
            return {"content": base64.b64encode(file_parts.read_part(path, module_args["number"], file_parts.PART)).decode()}
        file_parts.write_part(path, module_args["number"], base64.b64decode(module_args["content"]), module_args["size"])
        return {"changed": True}

    def run(self, plugin: ModuleType, arguments: dict[str, Any], check_mode: bool = False) -> dict[str, Any]:
        task = MagicMock(action=plugin.__name__, args=arguments, async_val=0, check_mode=check_mode, diff=False, environment=[])
        action = plugin.ActionModule(task, MagicMock(_play_context=self.play), MagicMock(), self.loader, Templar(loader=self.loader), MagicMock())
        action._execute_module = self.execute
        result: dict[str, Any] = action.run(task_vars={})
        assert self.play.no_log is False
        return result


def arguments(tmp_path: Path) -> dict[str, Any]:
    (tmp_path / "node").mkdir(exist_ok=True)
    (tmp_path / "node/etcd.db").write_bytes(SNAPSHOT)
    taken = {"path": "/etcd.db", "taken": "2026-11-28T17:00:00Z", "revision": 2, "keys": 1, "size": len(SNAPSHOT), "sha256": SNAPSHOT[-32:].hex()}
    taken["proof"] = {"outcome": "proven", "detail": "9 objects of 2 kinds were read"}
    cluster = {"name": "lab", "version": "1.37.2", "etcd_members": [], "documents": DOCUMENTS}
    return {"snapshot": taken, "cluster": cluster, "host": "cp1", "ca_hash": "sha256:aa", "directory": str(tmp_path / "archives"), "keep": 1}


@pytest.mark.parametrize(("text", "is_hidden"), [("extraEnvs:\n- name: A\n  value: b\n", True), ("extraArgs:\n- name: v\n  value: '2'\n", False)])
def test_documents_with_secrets_are_registered_and_not_shown(tmp_path: Path, text: str, is_hidden: bool) -> None:
    host = Host(tmp_path, None)
    host.answer = {"changed": False, "cluster": {**WHOLE["cluster"], "documents": {"cluster": text}}}
    assert host.run(cluster_info, {"timeout": 3}) == {**host.answer, "_ansible_no_log": is_hidden}
    assert host.calls == [("cluster_info", {"timeout": 3})]


def test_there_and_back(tmp_path: Path, printed: list[str]) -> None:
    host = Host(tmp_path / "node", "right")
    first = host.run(snapshot_action, arguments(tmp_path))
    assert first["path"].endswith("lab-20261128T170000Z.tar") and "the key" not in str(first) + str(printed)
    assert printed[0] == f"Snapshot of the cluster lab: {first['path']}"
    restore = {"phase": "prepared", "archive": first["path"], "cluster_configuration": {}, "run": "me"}
    host.run(_kubeadm_restore, restore)
    assert (tmp_path / "node/var/lib/quorum.kubeadm/restore/etcd.db").read_bytes() == SNAPSHOT
    assert (host.calls[-3][0], host.calls[-3][1]["_size"], host.calls[-2][0]) == ("_kubeadm_restore", len(SNAPSHOT), "_file_part")
    name, given = host.calls[-1]
    assert name == "_kubeadm_restore" and given["_files"] == {"/etc/kubernetes/pki/ca.key": "the key"}
    # As the cluster was, whatever the inventory says by now.
    assert given["cluster_configuration"]["kubernetesVersion"] == "v1.37.2" and given["kubelet_configuration"]["maxPods"] == 77
    host.calls.clear()
    host.run(_kubeadm_restore, {**restore, "phase": "started"})
    assert [name for name, _given in host.calls] == ["_kubeadm_restore"] and "_files" not in host.calls[0][1]


def test_the_inventory_stands_in_for_a_broken_kubelet_configuration(tmp_path: Path) -> None:
    host, given = Host(tmp_path / "node", "right"), arguments(tmp_path)
    given["cluster"]["documents"] = {**DOCUMENTS, "kubelet": "maxPods: [77"}
    path = host.run(snapshot_action, given)["path"]
    host.run(_kubeadm_restore, {"phase": "started", "archive": path, "cluster_configuration": {}, "kubelet_configuration": {"maxPods": 50}})
    assert host.calls[-1][1]["kubelet_configuration"] == {"maxPods": 50}


def test_the_controller_holds_less_than_one_part_of_the_database() -> None:
    content = bytes(2**22)
    digest = hashlib.sha256(content * 2).digest()
    parts = [gzip.compress(content, 1)] * 2 + [gzip.compress(digest)]
    tracemalloc.start()
    try:
        assert list(snapshot_action.archive.checked(parts, {"size": 2 * len(content) + len(digest), "sha256": digest.hex(), "part_size": 2**22})) == parts
        assert tracemalloc.get_traced_memory()[1] < len(content)
    finally:
        tracemalloc.stop()


def test_an_archive_that_is_not_proven_is_kept_and_replaces_none(tmp_path: Path, printed: list[str]) -> None:
    host, given = Host(tmp_path / "node", "right"), arguments(tmp_path)
    host.run(snapshot_action, given)
    given["snapshot"] |= {"taken": "2026-11-29T17:00:00Z", "proof": {"outcome": "failed", "detail": "secrets cannot be read"}}
    with pytest.raises(AnsibleActionFail, match="is not proven.*secrets cannot be read"):
        host.run(snapshot_action, given)
    assert len(list((tmp_path / "archives").glob("*.tar"))) == 2


def test_the_oldest_archive_goes(tmp_path: Path, printed: list[str]) -> None:
    host, given = Host(tmp_path / "node", "right"), arguments(tmp_path)
    first = host.run(snapshot_action, given)
    given["snapshot"]["taken"] = "2026-11-29T17:00:00Z"
    assert host.run(snapshot_action, given)["removed"] == [first["path"]] and "lab-20261128" in printed[-1]


def take(tmp_path: Path, day: int, password: str | None, keep: int = 1, host: Host | None = None, **differs: Any) -> list[int]:
    """Archive a cluster that can be restored; return the days of the archives that are there."""
    given = {**arguments(tmp_path), "cluster": {**WHOLE["cluster"], "name": "lab"}, "keep": keep, "encrypt": password is not None, **differs}
    given["snapshot"]["taken"] = f"2026-11-{day:02}T17:00:00Z"
    if host is None:
        host = Host(tmp_path / "node", password)
        host.files = WHOLE["files"]
    host.run(snapshot_action, given)
    return days(tmp_path)


def days(tmp_path: Path) -> list[int]:
    return sorted(int(path.name[10:12]) for path in tmp_path.glob("archives/*.tar"))


def test_a_mistyped_password_replaces_no_archive_and_is_not_called_verified(tmp_path: Path, printed: list[str]) -> None:
    take(tmp_path, 1, "right")
    assert "password is not confirmed" in str(printed) and "verified" not in str(printed)
    assert take(tmp_path, 2, "right") == [2] and "verified by a restore" in str(printed)
    printed.clear()
    with pytest.raises(AnsibleActionFail, match="opens none of the cluster's earlier archives"):
        take(tmp_path, 3, "rihgt")
    assert days(tmp_path) == [2, 3] and "verified" not in str(printed)
    # The one that nobody can open does not count as one of the two.
    assert take(tmp_path, 4, "right", keep=2) == [2, 3, 4] and "lab-20261103T170000Z.tar: not opened by this password" in printed[-1]


def test_a_new_password_is_confirmed_by_the_second_run_and_leaves_the_archives_of_the_old_one(tmp_path: Path) -> None:
    take(tmp_path, 1, "old")
    with pytest.raises(AnsibleActionFail):
        take(tmp_path, 2, "new")
    assert take(tmp_path, 3, "new") == [1, 3]


def test_only_the_password_that_encrypts_can_confirm_itself(tmp_path: Path) -> None:
    take(tmp_path, 1, "right")
    host = Host(tmp_path / "node", None)
    host.files = WHOLE["files"]
    host.loader.set_vault_secrets([("typed", VaultSecret(b"rihgt")), ("default", VaultSecret(b"right"))])
    with pytest.raises(AnsibleActionFail, match="opens none"):
        take(tmp_path, 2, "", host=host)


def test_neither_a_plain_archive_nor_one_of_another_cluster_confirms_a_password(tmp_path: Path) -> None:
    take(tmp_path, 1, None)
    take(tmp_path, 2, "right", ca_hash="sha256:bb")
    assert take(tmp_path, 3, "right") == [1, 2, 3]
    assert take(tmp_path, 4, "right") == [2, 4]


def test_a_damaged_archive_is_not_one_of_those_that_are_kept(tmp_path: Path) -> None:
    for day in (1, 2, 3):
        take(tmp_path, day, None, keep=3)
    damaged = tmp_path / "archives/lab-20261103T170000Z.tar"
    damaged.write_bytes(damaged.read_bytes().replace(b"\x1f\x8b\x08", b"\x1f\x8b\x09"))
    assert take(tmp_path, 4, None, keep=2) == [2, 3, 4]


def test_an_archive_without_the_keys_replaces_only_its_like(tmp_path: Path, printed: list[str]) -> None:
    take(tmp_path, 1, None)
    printed.clear()
    assert [take(tmp_path, day, None, host=Host(tmp_path / "node", None)) for day in (2, 3)] == [[1, 2], [1, 3]]
    assert "restore cannot use this archive" in str(printed) and "verified" not in str(printed)


def test_an_archive_that_a_restore_would_refuse_replaces_none(tmp_path: Path) -> None:
    take(tmp_path, 1, None)
    with pytest.raises(AnsibleActionFail, match="restore could not use the new archive.* documents.cluster"):
        take(tmp_path, 2, None, cluster={**WHOLE["cluster"], "name": "lab", "documents": {**DOCUMENTS, "cluster": None}})
    take(tmp_path, 3, None, keep=2)
    assert [path.name[10:12] + path.suffix for path in sorted((tmp_path / "archives").iterdir())] == ["01.tar", "02.unusable", "03.tar"]


def test_an_archive_is_restored_with_the_endpoint_of_the_inventory(tmp_path: Path) -> None:
    host = Host(tmp_path / "node", "right")
    path = host.run(snapshot_action, arguments(tmp_path))["path"]
    host.run(_kubeadm_restore, {"phase": "started", "archive": path, "cluster_configuration": {"controlPlaneEndpoint": "new.lab.test:16443"}, "run": "me"})
    given = host.calls[-1][1]["cluster_configuration"]
    assert (given["controlPlaneEndpoint"], given["kubernetesVersion"]) == ("new.lab.test:16443", "v1.37.2")


def test_without_a_password_nothing_leaves_the_host(tmp_path: Path) -> None:
    host = Host(tmp_path / "node", None)
    with pytest.raises(AnsibleActionFail, match="no vault password to encrypt"):
        host.run(snapshot_action, arguments(tmp_path))
    assert host.calls == []


def test_check_mode_reads_nothing(tmp_path: Path) -> None:
    host = Host(tmp_path / "node", None)
    assert host.run(snapshot_action, arguments(tmp_path), check_mode=True)["changed"] is True
    assert host.calls == [] and not (tmp_path / "archives").exists()
