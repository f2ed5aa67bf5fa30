# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What all control planes of a cluster share beside etcd's data, and without which those data are of no use: CAs, and the keys of tokens and Secrets."""

from __future__ import annotations

from pathlib import Path
from typing import Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._state import kept_files
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import file_on_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import API_SERVER_MANIFEST, PKI, located

# What `kubeadm init phase upload-certs` hands to control planes that join (cmd/kubeadm/app/phases/copycerts/copycerts.go).
SHARED = tuple(f"{PKI}/{name}" for name in ("ca.crt", "ca.key", "sa.key", "sa.pub", "front-proxy-ca.crt", "front-proxy-ca.key", "etcd/ca.crt", "etcd/ca.key"))


def encryption_file(root: Path) -> str | None:
    """Return the path of the file with the keys by which the API server encrypts what it writes to etcd; None without encryption at rest."""
    manifest = root / API_SERVER_MANIFEST
    path = file_on_host(manifest.read_text(encoding="utf-8", errors="replace")) if manifest.exists() else None
    return path.lstrip("/") if path else None


def read(root: Path) -> dict[str, str]:
    """Return the files by their usual paths, those that there are: the key of a CA may be kept elsewhere."""
    encryption = encryption_file(root)
    paths = [*SHARED, *([encryption] if encryption else [])]
    return {f"/{path}": located(root, path).read_text(encoding="utf-8") for path in paths if located(root, path).is_file()}


def missing(files: Mapping[str, str]) -> list[str]:
    """Return the files without which kubeadm could not make control planes."""
    return [f"/{path}" for path in SHARED if f"/{path}" not in files]


def write(files: Mapping[str, str], root: Path) -> None:
    """Write the files, each in one step; root alone reads them, but for certificates and public keys."""
    for path, content in files.items():
        target = root / path.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        kept_files.write(target, content.encode(), 0o644 if path.endswith((".crt", ".pub")) else 0o600)
