# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new snapshot on a host can be restored, and which older ones it replaces."""

from __future__ import annotations

import contextlib
from pathlib import Path
from typing import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_snapshot import TIME, SnapshotError, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.stored_objects import ENCRYPTED
from ansible_collections.quorum.kubeadm.plugins.module_utils._recovery import snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._recovery.database_pages import MALFORMED, Pages


def require_usable(new: Path) -> None:
    """Delete a snapshot that a restore would refuse, and raise SnapshotError. Its hash shows nothing of that: etcd hashes whatever its file has."""
    try:
        snapshot_contents.read(new)
    except SnapshotError:
        new.unlink()
        raise SnapshotError("etcd's database is damaged, or has no Kubernetes cluster in it; older snapshots are kept. Run quorum.kubeadm.repair") from None


def _cluster(path: Path) -> bytes | None:
    """The UID of the namespace kube-system, which is near the beginning; None if it cannot be read."""
    with contextlib.suppress(OSError, *MALFORMED), path.open("rb") as file:
        pages = Pages(file)
        place, length = next(((place, length) for key, place, length in pages.changes() if key.encode().endswith(snapshot_contents.KUBE_SYSTEM)), (0, 0))
        value = pages.read(place, length)
        uid = None if ENCRYPTED in value else snapshot_contents.UID.search(value)
        return uid[0] if uid else None
    return None


def replaced(new: Path, prefix: str, keep: int, others: Iterable[Path] = ()) -> list[Path]:
    """Return the snapshots of a prefix beyond the newest ones, the parts of any that were cut short, and `others`.

    Those of another cluster stay. An etcd that has lost its data serves another cluster, and would push out the last snapshots of the old one. So do those with
    a later time, as after a wrong clock, and files that the owner has named.
    """
    found, ours = surplus(new.parent, prefix, 0, TIME), (None, _cluster(new))
    earlier = [path for path in found if path.suffix == ".db" and path != new and path.stat().st_mtime <= new.stat().st_mtime and _cluster(path) in ours]
    parts = [path for path in found if path.suffix != ".db"]
    return list(dict.fromkeys([*earlier[max(keep - 1, 0) :], *parts, *(path for path in others if _cluster(path) in ours)]))
