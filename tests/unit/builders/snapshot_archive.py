# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of snapshot archive."""

from __future__ import annotations

import gzip
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultSecret

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.archive import describe
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible import vault
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.snapshot_archive import Contents, Description

ANSWER = gzip.decompress((Path(__file__).parents[1] / "fixtures" / "upgrade" / "snapshot.json.gz").read_bytes()).splitlines(keepends=True)
SNAPSHOT = b"".join(etcd_snapshot.blobs(ANSWER))
KEY = "-----BEGIN PRIVATE KEY-----"
CONTENTS = Contents(files={"/etc/kubernetes/pki/ca.key": KEY}, cluster={"name": "production"}, key="")
PART = 4096
CLUSTER: dict[str, Any] = {
    "name": "production",
    "version": "1.37.2",
    "etcd_members": [{"name": "cp1", "peer_urls": ["https://198.18.64.11:2380"]}, {"name": "cp2", "peer_urls": ["https://[fd00::12]:2380"]}],
}


def described(encrypted: bool) -> Description:
    taken = {"taken": "2026-11-28T17:00:00Z", "revision": 2, "keys": 1, "size": len(SNAPSHOT), "sha256": SNAPSHOT[-32:].hex()}
    return describe(taken, CLUSTER, "cp1", "sha256:aa", PART, encrypted)


def parts() -> list[bytes]:
    return [gzip.compress(SNAPSHOT[start : start + PART], mtime=0) for start in range(0, len(SNAPSHOT), PART)]


def loader(password: str | None) -> DataLoader:
    made = DataLoader()
    made.set_vault_secrets([("default", VaultSecret(password.encode()))] if password else [])
    return made


def cipher(password: str | None) -> Callable[[bytes], bytes]:
    return lambda text: vault.decrypt(loader(password), text)
