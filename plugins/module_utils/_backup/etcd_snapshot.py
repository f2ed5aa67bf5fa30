# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A snapshot of etcd without etcdctl, and whether it is whole."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import socket
import ssl
import struct
from pathlib import Path
from typing import Any, BinaryIO, Callable, Iterable, Iterator, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import grpc_call
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import EtcdError, connected

PATH = "/v3/maintenance/snapshot"
# Fields of a SnapshotResponse (api/etcdserverpb/rpc.proto).
REMAINING, BLOB = 2, 3
# etcd pads its database to whole pages of at least this, and appends the SHA-256 of all of it (server/etcdserver/api/v3rpc/maintenance.go).
PAGE = 512
HASH = hashlib.sha256().digest_size
# The page with the first magic number of bbolt (internal/common/types.go), four bytes in the byte order of the machine, behind the page's header.
MAGIC, MAGIC_AT = 0xED0CDAED, 16
# Pages of bbolt that lead to others (BranchPageFlag in internal/common/page.go).
BRANCH = 1
# How often a database is read that changes meanwhile: etcd writes to it ten times a second, and a look takes a millisecond.
ATTEMPTS = 10
# What etcd takes at once for its log: two segments of 64 MiB (SegmentSizeBytes in server/storage/wal/wal.go).
WAL = 2 * 64 * 2**20
# The time in the name of a snapshot, as a pattern of both glob and re.
TIME = f"{'[0-9]' * 8}T{'[0-9]' * 6}Z"


class SnapshotError(RuntimeError):
    """etcd gave no snapshot, or a file is none."""


class NoRoomError(SnapshotError):
    """A disk has no room for a snapshot."""


class Written(NamedTuple):
    """What was written: bytes of the database, without the hash behind it, and that hash in hexadecimal digits."""

    size: int
    sha256: str


def require_room(directory: Path, size: int, copies: int) -> None:
    """Raise NoRoomError where so many copies of a database would take the last room from etcd, whose own data tend to be on the same disk."""
    system = os.statvfs(directory)
    free, needed = system.f_bavail * system.f_frsize, (copies + 1) * size + WAL
    if free < needed:
        raise NoRoomError(
            f"{directory} has {free >> 20} MiB free, and {needed >> 20} MiB are needed for a database of {size >> 20} MiB, so that etcd has room as well: make "
            "room there, or keep fewer snapshots"
        )


def blobs(lines: Iterable[bytes], begins: Callable[[int], None] = lambda _size: None) -> Iterator[bytes]:
    """Return the parts of the database out of the gateway's answer, one JSON document a line; raise SnapshotError for what etcd says in place of one.

    begins: is told the size of the whole before the first part.
    """
    first = True
    for line in lines:
        if not line.strip():
            continue
        try:
            message: dict[str, Any] = json.loads(line)
            result = message.get("result") or {}
            if "error" in message:
                raise SnapshotError(f"etcd gave no whole snapshot: {message['error'].get('message', message['error'])}")
            blob = base64.b64decode(result.get("blob", ""), validate=True)
            if first:
                begins(len(blob) + int(result.get("remaining_bytes", 0)))
            first = False
            yield blob
        except (ValueError, AttributeError) as error:
            raise SnapshotError(f"etcd's answer is not a snapshot: {error}") from None


def _parts(endpoint: str, context: ssl.SSLContext, timeout: float, begins: Callable[[int], None]) -> Iterator[bytes]:
    """By gRPC, which costs etcd a fraction of the CPU time of JSON. If that gives nothing, by the gateway, which also tells why etcd refuses."""
    messages = (dict(grpc_call.fields(message)) for message in grpc_call.call(endpoint, context, "Maintenance/Snapshot", b"", timeout, timeout))
    try:
        first = next(messages, None)
    except socket.timeout:
        raise
    except grpc_call.FAILURES:
        first = None
    if first:
        begins(len(first[BLOB]) + first.get(REMAINING, 0))
        yield first[BLOB]
        yield from (message.get(BLOB, b"") for message in messages)
        return
    with connected(endpoint.rstrip("/") + PATH, context, timeout) as send:
        yield from blobs(send("POST", {}), begins)


def write(parts: Iterable[bytes], target: BinaryIO) -> None:
    """Write the parts one after the other."""
    for part in parts:
        target.write(part)


def is_database(path: Path) -> bool:
    """Tell whether a file begins as a database of etcd does."""
    with path.open("rb") as file:
        head = file.read(MAGIC_AT + 4)
    return MAGIC in (int.from_bytes(head[MAGIC_AT:], order) for order in ("little", "big"))


def revision(path: Path) -> int:
    """Return the revision of the last change in a snapshot, or in the database of a member, which may be at work; raise SnapshotError where there is none.

    That is the last key of the bucket `key`, by bbolt's layout (internal/common). `etcdutl snapshot status` would read all of the file, and wait for a member
    that has it open.
    """
    # Unbuffered: what a member writes meanwhile is to be seen.
    with path.open("rb", buffering=0) as file:

        def read(place: int, layout: str) -> tuple[int, ...]:
            file.seek(place)
            return struct.unpack(layout, file.read(struct.calcsize(layout)))

        def last(size: int, page: int, until: bytes) -> tuple[bytes, int]:
            """Return the last key below a page that does not come after this one, and where its value is."""
            flags, count = read(page + 8, "=HH")
            # Its elements follow its header, and have 16 bytes as well.
            for element in range(page + 16 * count, page, -16):
                start, length, child = read(element, "=IIQ") if flags == BRANCH else (*read(element + 4, "=II"), 0)
                file.seek(element + start)
                # All that are looked for are shorter, and of a damaged page this may be any number.
                key = file.read(min(length, 32))
                if key <= until:
                    return last(size, child * size, until) if flags == BRANCH else (key, element + start + length)
            raise ValueError

        def newest() -> tuple[int, int, int]:
            """Return the size of pages, and of the last transaction its number and its root: each of the two first pages has one."""
            (size,) = read(24, "=I")
            number, root = max(read(meta + 64, "=Q") + read(meta + 32, "=Q") for meta in (0, size))
            return size, number, root

        def found(size: int, root: int) -> int | None:
            try:
                bucket = last(size, root * size, b"key")[1]
                # A small bucket has its only page behind this number, which is 0 then.
                (first,) = read(bucket, "=Q")
                return int.from_bytes(last(size, first * size or bucket + 16, b"\xff")[0][:8], "big")
            except (OSError, OverflowError, struct.error, ValueError, RecursionError):
                return None

        try:
            seen, answer = None, None
            # A member uses the pages of a transaction again when others have followed it: an answer counts when none has meanwhile.
            for _attempt in range(ATTEMPTS):
                now = newest()
                if now == seen:
                    break
                seen, answer = now, found(now[0], now[2])
        except (struct.error, ValueError):
            answer = None
    if answer is None:
        raise SnapshotError(f"{path} has no revision")
    return answer


def verify(path: Path) -> Written:
    """Check a snapshot by the hash that etcd has appended and by the database's magic number; raise SnapshotError when it is not whole.

    The check of `etcdutl snapshot restore` (etcdutl/snapshot/v3_snapshot.go).
    """
    length = path.stat().st_size
    if length < PAGE + HASH or length % PAGE != HASH:
        raise SnapshotError(f"{path} has {length} bytes: a snapshot is whole pages of {PAGE} and a hash of {HASH}, so this one is cut off")
    digest = hashlib.sha256()
    left = length - HASH
    with path.open("rb") as file:
        while left:
            chunk = file.read(min(left, 1 << 20))
            digest.update(chunk)
            left -= len(chunk)
        told = file.read(HASH)
    if digest.digest() != told:
        raise SnapshotError(f"{path} does not match the hash that etcd has appended: it is damaged")
    if not is_database(path):
        raise SnapshotError(f"{path} is no database of etcd")
    return Written(length - HASH, digest.hexdigest())


def fetch(
    endpoint: str, path: Path, context: ssl.SSLContext, timeout: float = 60.0, copies: int = 1, room: Callable[[Path, int, int], None] | None = None
) -> Written:
    """Fetch a snapshot of a member into a file, mode 0600, that is there only when it is whole.

    context: trusts etcd's CA, and has a certificate for its clients. timeout: seconds that etcd may be silent. copies: how many the caller will have of the
    database beside this file, itself included. room: takes the place of require_room. Raises SnapshotError when etcd does not answer, or not with a snapshot,
    and where there is no room for it.
    """
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    with atomic.writing(path, temporary=atomic.PARTIAL) as target:
        try:
            write(_parts(endpoint, context, timeout, lambda size: (room or require_room)(path.parent, size, copies)), target)
        except EtcdError as error:
            raise SnapshotError(str(error)) from None
        except grpc_call.FAILURES as error:
            raise SnapshotError(f"{endpoint}: {error}") from None
        target.flush()
        return verify(Path(target.name))


def surplus(directory: Path, prefix: str, keep: int, pattern: str = "*") -> list[Path]:
    """Return the snapshots of a directory beyond the newest ones, and the parts of others that were cut short.

    pattern: what follows the prefix. With TIME, a file that the owner has named is left alone.
    """
    snapshots = sorted(directory.glob(f"{prefix}{pattern}.db"), key=lambda path: path.stat().st_mtime, reverse=True)
    return [*snapshots[keep:], *directory.glob(f".{prefix}*.db.partial")]
