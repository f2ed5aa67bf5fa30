# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of restored node."""

from __future__ import annotations

import gzip
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import etcd_snapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import shared_keys

FIXTURES = Path(__file__).parents[1] / "fixtures"
MANIFEST = FIXTURES / "node" / "kube-apiserver.yaml"
ANSWER = gzip.decompress((FIXTURES / "upgrade" / "snapshot.json.gz").read_bytes()).splitlines(keepends=True)
SNAPSHOT = b"".join(etcd_snapshot.blobs(ANSWER))


def control_plane(root: Path, encrypted: bool = False) -> None:
    """Lay out the files that all control planes share, and a manifest."""
    manifest = MANIFEST.read_text()
    if encrypted:
        manifest = manifest.replace("    - --enable-admission", "    - --encryption-provider-config=/etc/kubernetes/encryption.yaml\n    - --enable-admission")
        (root / "etc/kubernetes").mkdir(parents=True, exist_ok=True)
        (root / "etc/kubernetes/encryption.yaml").write_text("keys")
    for path, text in {**{path: path for path in shared_keys.SHARED}, "etc/kubernetes/manifests/kube-apiserver.yaml": manifest}.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    (root / "var/lib/etcd/member/snap").mkdir(parents=True)
    (root / "var/lib/etcd/member/snap/db").write_text("data")
