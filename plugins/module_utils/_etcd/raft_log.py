# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keep etcd 3.7 from replaying what etcd 3.5 has written to a member's log.

etcd 3.5 logs a request of the v2 API whenever a member starts. A member replays its log from its last Raft snapshot, and 3.7 panics at such a request,
depending on the member ID in it (Apply in server/etcdserver/apply/apply.go of v3.7.0 and v3.7.3). A snapshot is taken every --snapshot-count entries, so
this concerns a cluster that goes from 3.5 to 3.7 within a short time.
"""

from __future__ import annotations

import base64
import contextlib
import re
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._requests.etcd_gateway import EtcdError, connected
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import ETCD_DATA, ETCD_MANIFEST, flag, image

# In protobuf: the method PUT and the start of the path; and before them the entry's index, its length and the request's ID.
V2_REQUEST = re.compile(rb"\x12\x03PUT\x1a./0/(?:members/|version)", re.DOTALL)
_VARINT = rb"[\x80-\xff]{0,9}[\x00-\x7f]"
_ENTRY = re.compile(rb"\x10%s\x18(%s)\x22%s\x08%s\Z" % ((_VARINT,) * 4))
# A deletion goes through the log also if there is no such key, and then changes nothing.
NO_CHANGE = {"key": base64.b64encode(b"/quorum.kubeadm/no-such-key").decode()}
WRITERS = 8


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


def move_past_v2_entries(member: Path, wal: Path, url: str, context: ssl.SSLContext | None, timeout: float = 300) -> bool:
    """Add entries until the member has taken a snapshot after the last request of the v2 API; return whether that was needed."""
    before, deadline = last_snapshot(member), Deadline(timeout)
    if before >= last_v2_entry(wal):
        return False

    def write(_writer: int) -> None:
        with connected(f"{url.rstrip('/')}/v3/kv/deleterange", context, 10) as send:
            while last_snapshot(member) == before and deadline.left > 0:
                send("POST", NO_CHANGE).read()

    problem = f"it has taken none within {timeout:g} seconds"
    try:
        with ThreadPoolExecutor(WRITERS) as pool:
            list(pool.map(write, range(WRITERS)))
    except EtcdError as error:
        problem = str(error)
    if last_snapshot(member) == before:
        raise Refused(f"etcd 3.7 cannot start here before the member has taken a Raft snapshot, and {problem}. Check that etcd is healthy, and run again")
    return True


def prepare_for_3_7(root: Path) -> None:
    """Prepare the member on this node, if there is one and it runs etcd 3.6."""
    member, file = root / ETCD_DATA / "member", root / ETCD_MANIFEST
    manifest = file.read_text(encoding="utf-8", errors="replace") if member.is_dir() and file.exists() else ""
    if re.search(r":v?3\.6\.", image(manifest) or ""):
        elsewhere = flag(manifest, "wal-dir")
        move_past_v2_entries(member, root / elsewhere.lstrip("/") if elsewhere else member / "wal", etcd.local_endpoints(root)[0], etcd.client(root))
