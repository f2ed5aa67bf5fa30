# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive in which a leaving machine's files go to a host that stays."""

from __future__ import annotations

import gzip
import hashlib
import shutil
import tarfile
from pathlib import Path
from typing import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_remains import HANDED_OVER, IN_TRANSIT

# The kubelet evicts pods below 10 or 15 percent, and etcd may be on the same disk.
KEPT_FREE = 0.15


def room(root: Path) -> int:
    """Return how many bytes the host can take."""
    usage = shutil.disk_usage(next(path for path in (root / IN_TRANSIT).parents if path.exists()))
    # A disk that is fuller than that still takes a few small files.
    return max(int(usage.free - KEPT_FREE * usage.total), usage.free // 20)


def checksum(path: Path) -> str:
    """Return the SHA-256 of a file."""
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while piece := file.read(2**20):
            digest.update(piece)
    return digest.hexdigest()


def _in_transit(name: str, root: Path) -> Path:
    """Several workers may leave at once."""
    return root / IN_TRANSIT.replace("*", name)


def pack(name: str, files: Sequence[Path], root: Path) -> Path:
    """Write the archive. The same files give the same bytes, so a repeated run makes no second copy."""
    path = _in_transit(name, root)
    path.parent.mkdir(parents=True, exist_ok=True)
    path.unlink(missing_ok=True)
    with atomic.writing(path) as file, gzip.GzipFile("", "wb", 1, file, mtime=0) as packed, tarfile.open(fileobj=packed, mode="w") as archive:
        for one in files:
            archive.add(one, str(one.relative_to(root)), recursive=False)
    return path


def accept(name: str, expected: str, root: Path) -> Path:
    """Give an archive that has arrived whole its lasting place."""
    arrived, path = _in_transit(name, root), root / HANDED_OVER / f"{name}-{expected[:8]}.tar.gz"
    if checksum(arrived) != expected:
        arrived.unlink()
        raise Refused(f"the files of {name} were damaged on their way, and are still on {name}: run the same command again")
    path.parent.mkdir(mode=0o700, exist_ok=True)
    atomic.replace(arrived, path)
    return path
