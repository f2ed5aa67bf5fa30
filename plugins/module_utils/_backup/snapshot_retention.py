# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new snapshot on a host can be restored, and which older ones it replaces."""

from __future__ import annotations

import contextlib
import shutil
from pathlib import Path
from typing import Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import snapshot_contents
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.database_pages import MALFORMED, Pages
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import TIME, NoRoomError, SnapshotError, require_room, surplus
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.thinning import one_a_day
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.stored_objects import ENCRYPTED

# Snapshots that are thinned out: the newest ones, and then one a day.
RECENT, DAYS = 12, 7
# Shares of the file system. They take up to MOST. Where less than FREE would stay free they give way, but not below LEAST, which would help nobody.
MOST, LEAST, FREE = 0.1, 0.01, 0.2
# The free shares below which a kubelet evicts pods: its defaults for imagefs and nodefs, and the usual choice for large disks.
PRESSURE = (0.15, 0.1, 0.05)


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


def is_same_cluster(one: Path, other: Path) -> bool:
    """Whether two databases are known to be of one cluster."""
    return (uid := _cluster(one)) is not None and uid == _cluster(other)


def replaced(new: Path, prefix: str, keep: int, others: Iterable[Path] = ()) -> list[Path]:
    """Return the snapshots of a prefix beyond the newest ones, the parts of any that were cut short, and `others`.

    Those of another cluster stay. An etcd that has lost its data serves another cluster, and would push out the last snapshots of the old one. So do those with
    a later time, as after a wrong clock, and files that the owner has named.
    """
    found, ours = surplus(new.parent, prefix, 0, TIME), (None, _cluster(new))
    earlier = [path for path in found if path.suffix == ".db" and path != new and path.stat().st_mtime <= new.stat().st_mtime and _cluster(path) in ours]
    parts = [path for path in found if path.suffix != ".db"]
    return list(dict.fromkeys([*earlier[max(keep - 1, 0) :], *parts, *(path for path in others if _cluster(path) in ours)]))


def _allowance(directory: Path, used: int) -> float:
    """The bytes that snapshots may take, which take `used` now."""
    disk = shutil.disk_usage(directory)
    return min(MOST * disk.total, max(LEAST * disk.total, used + disk.free - FREE * disk.total))


def shortened_reach(directory: Path, prefix: str) -> int | None:
    """Return the whole days that `thinned` has room for at the size of the newest snapshot, if they are fewer than DAYS."""
    # The timer may delete one meanwhile.
    with contextlib.suppress(OSError):
        sizes = [path.stat().st_size for path in sorted(directory.glob(f"{prefix}{TIME}.db"))]
        # The newest and the first of today reach back no day.
        if sizes and sizes[-1] and (days := int(_allowance(directory, sum(sizes)) // sizes[-1]) - 2) < DAYS:
            return max(days, 0)
    return None


def thinned(new: Path, prefix: str) -> list[Path]:
    """Return what `replaced` would, but for the recent ones and one of each day, as far as the disk has room. The hours give way before the days."""
    others = replaced(new, prefix, 1)
    own = [new, *(path for path in others if path.suffix == ".db")]
    sizes = {path: path.stat().st_size for path in own}
    left = _allowance(new.parent, sum(sizes.values())) - sizes[new]
    kept = {new}
    for path in (*one_a_day(reversed(own), lambda path: path.name.removeprefix(prefix).partition("T")[0], DAYS), *own[:RECENT]):
        if path not in kept and sizes[path] <= left:
            kept.add(path)
            left -= sizes[path]
    return [path for path in others if path not in kept]


def require_room_for_pods(directory: Path, size: int, copies: int) -> None:
    """Raise NoRoomError also where a snapshot would take the disk past a threshold of the kubelet. One that is passed already does not apply to this disk."""
    require_room(directory, size, copies)
    disk = shutil.disk_usage(directory)
    share = next((one for one in PRESSURE if disk.free > one * disk.total), PRESSURE[-1])
    if disk.free - copies * size < share * disk.total:
        raise NoRoomError(f"{directory} would have less than {share:.0%} free with a database of {size >> 20} MiB, and pods may be evicted: make room there")
