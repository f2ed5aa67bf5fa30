# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the full and the read-only file systems among those that a node writes to."""

from __future__ import annotations

import os
import re
from pathlib import Path
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, KUBERNETES, certificates_dir
from ansible_collections.quorum.kubeadm.plugins.module_utils._software.installation import read_cri_socket

# With less than these left, and less than a twentieth, a file system is full. etcd allocates each file of its log, 64 MB, at once.
LEAST_MB, LEAST_INODES = 64, 100


class Disk(TypedDict):
    """A directory that cannot be written to."""

    path: str
    state: str
    """`full`, `read-only` or `failing`."""
    detail: str


def _runtime_root(root: Path) -> str:
    socket = read_cri_socket(root) or ""
    if "crio" in socket or "docker" in socket:
        return "var/lib/containers/storage" if "crio" in socket else "var/lib/docker"
    named = re.search(r"""(?m)^\s*root\s*=\s*["']/([^"']+)""", text_if_readable(root / "etc/containerd/config.toml"))
    return named[1] if named else "var/lib/containerd"


def _disk(root: Path, path: str, of_etcd: bool) -> Disk | None:
    try:
        system = os.statvfs(root / path)
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return None
    except OSError as error:
        return Disk(path=f"/{path}", state="failing", detail=str(error.strerror))
    size, free = (blocks * system.f_frsize / 2**20 for blocks in (system.f_blocks, system.f_bavail))
    # Of root, access(2) refuses nothing but what is mounted read-only or immutable.
    if not os.access(root / path, os.W_OK):
        return Disk(path=f"/{path}", state="read-only", detail="mounted read-only" if system.f_flag & os.ST_RDONLY else "not writable by root")
    if free < min(LEAST_MB, size if of_etcd else size / 20):
        return Disk(path=f"/{path}", state="full", detail=f"{free:.0f} of {size:.0f} MiB free")
    if system.f_favail < min(LEAST_INODES, system.f_files / 20):
        return Disk(path=f"/{path}", state="full", detail=f"{system.f_favail} of {system.f_files} inodes free")
    return None


def read(root: Path, _thorough: bool) -> list[Disk]:
    """Writes nothing to find out."""
    # Not as YAML: a full disk may have cut the manifest short.
    etcd = re.findall(r"--(?:data|wal)-dir=/([^\s\"']+)", text_if_readable(root / ETCD_MANIFEST)) or [ETCD_DATA]
    paths = [*etcd, "var/lib/kubelet", _runtime_root(root), "etc", KUBERNETES, certificates_dir(root), "var/log", "var/log/pods", "run"]
    return [disk for path in dict.fromkeys(paths) if (disk := _disk(root, path, path in etcd))]
