# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Make a running member leave old entries of its log (the WAL) behind. etcd has no request for that, so entries that change nothing are added.

etcd 3.5 logs a request of the v2 API whenever a member starts. A member replays its log from its last Raft snapshot, and 3.7 panics at such a request,
depending on the member ID in it (Apply in server/etcdserver/apply/apply.go of v3.7.0 and v3.7.3). A snapshot is taken every --snapshot-count entries, so
this concerns a cluster that goes from 3.5 to 3.7 within a short time.
"""

from __future__ import annotations

import base64
import contextlib
import fcntl
import re
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import IO, Any, Callable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import EtcdError, connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, ETCD_MANIFEST, flag, image

# In protobuf: the method PUT and the start of the path; and before them the entry's index, its length and the request's ID.
V2_REQUEST = re.compile(rb"\x12\x03PUT\x1a./0/(?:members/|version)", re.DOTALL)
_VARINT = rb"[\x80-\xff]{0,9}[\x00-\x7f]"
_ENTRY = re.compile(rb"\x10%s\x18(%s)\x22%s\x08%s\Z" % ((_VARINT,) * 4))
# A deletion goes through the log also if there is no such key, and then changes nothing.
NO_CHANGE = {"key": base64.b64encode(b"/quorum.kubeadm/no-such-key").decode()}
WRITERS = 8
# So does a transaction with a write in the branch that is not taken. etcd logs only the size of the value if the request is slow.
FILLER = {"failure": [{"request_put": {**NO_CHANGE, "value": base64.b64encode(bytes(2**17)).decode()}}]}


def last_v2_entry(wal: Path) -> int:
    """Return the index of the last request of the v2 API in a member's log; 0 without one."""
    last = 0
    for file in wal.glob("*.wal"):
        with contextlib.suppress(FileNotFoundError):  # purged meanwhile
            log = file.read_bytes()
            for request in V2_REQUEST.finditer(log):
                entry = _ENTRY.search(log[max(0, request.start() - 44) : request.start()])
                last = max(last, sum((byte & 0x7F) << 7 * place for place, byte in enumerate(entry[1])) if entry else 0)
    return last


def last_snapshot(member: Path) -> int:
    """Return the index of a member's last Raft snapshot, which is in the file's name."""
    return max((int(file.stem.partition("-")[2], 16) for file in member.glob("snap/*-*.snap")), default=0)


def _repeat(url: str, request: Mapping[str, Any], context: ssl.SSLContext | None, writers: int, is_done: Callable[[], bool], timeout: float) -> str | None:
    """Send a request until that has had its effect, or else return why not."""
    deadline = Deadline(timeout)

    def write(_writer: int) -> None:
        with connected(url, context, 10) as send:
            while not is_done() and deadline.left > 0:
                send("POST", request).read()

    problem = f"there was none within {timeout:g} seconds"
    try:
        with ThreadPoolExecutor(writers) as pool:
            list(pool.map(write, range(writers)))
    except EtcdError as error:
        problem = str(error)
    return None if is_done() else problem


def _snapshot_after(index: int, member: Path, url: str, context: ssl.SSLContext | None, timeout: float) -> str | None:
    return _repeat(f"{url.rstrip('/')}/v3/kv/deleterange", NO_CHANGE, context, WRITERS, lambda: last_snapshot(member) > index, timeout)


def _first_index(segment: Path) -> int:
    return int(segment.stem.partition("-")[2], 16)


def _locks(file: IO[bytes]) -> bool:
    try:
        fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except (BlockingIOError, PermissionError):
        return False
    return True


def _purge(wal: Path, kept: Path) -> bool:
    """Delete the segments before this one by etcd's own rule, if it has unlocked them (purgeFile in client/pkg/fileutil/purge.go of v3.7.3)."""
    with contextlib.ExitStack() as held:
        try:
            old = {path: held.enter_context(path.open("r+b")) for path in sorted(wal.glob("*.wal")) if path < kept}
        except FileNotFoundError:  # purged meanwhile
            return False
        if not all(map(_locks, old.values())):
            return False
        # A member that is down has no locks at all.
        with max(wal.glob("*.wal")).open("r+b") as newest:
            if _locks(newest):
                return False
        for path in old:
            path.unlink(missing_ok=True)
    return True


def drop_entries(index: int, member: Path, wal: Path, url: str, context: ssl.SSLContext | None, timeout: float = 300) -> None:
    """Delete the segments of the log that have entries up to this index, while the member runs.

    etcd begins a new segment when one has 64 MB, and needs the earlier ones until it takes a Raft snapshot within the new one (Save and ReleaseLockTo in
    server/storage/wal/wal.go of v3.7.3). By itself it keeps the last five.
    """

    def later() -> list[Path]:
        return sorted(path for path in wal.glob("*.wal") if _first_index(path) > index)

    if problem := _repeat(f"{url.rstrip('/')}/v3/kv/txn", FILLER, context, 1, lambda: bool(later()), timeout):
        raise Refused(f"etcd has to begin a new segment of its WAL, and {problem}. Check that etcd is healthy, and run again")
    kept = later()[0]
    if problem := _snapshot_after(_first_index(kept), member, url, context, timeout):
        raise Refused(f"etcd needs a Raft snapshot to give up its WAL, and {problem}. Check that etcd is healthy, and run again")
    if not wait_until(lambda: _purge(wal, kept), Deadline(min(timeout, 30)), 0.2):
        raise Refused(f"etcd has not released the segments before {kept}, so none was deleted. Check that etcd is healthy, and run again")


def move_past_v2_entries(member: Path, wal: Path, url: str, context: ssl.SSLContext | None, timeout: float = 300) -> bool:
    """Add entries until the member has taken a snapshot after the last request of the v2 API; return whether that was needed."""
    before = last_snapshot(member)
    if before >= last_v2_entry(wal):
        return False
    if problem := _snapshot_after(before, member, url, context, timeout):
        raise Refused(f"etcd 3.7 cannot start here without a new Raft snapshot, and {problem}. Check that etcd is healthy, and run again")
    return True


def prepare_for_3_7(root: Path) -> None:
    """Prepare the member on this node, if there is one and it runs etcd 3.6."""
    member, file = root / ETCD_DATA / "member", root / ETCD_MANIFEST
    manifest = file.read_text(encoding="utf-8", errors="replace") if member.is_dir() and file.exists() else ""
    if re.search(r":v?3\.6\.", image(manifest) or ""):
        elsewhere = flag(manifest, "wal-dir")
        move_past_v2_entries(member, root / elsewhere.lstrip("/") if elsewhere else member / "wal", etcd.local_endpoints(root)[0], etcd.client(root))
