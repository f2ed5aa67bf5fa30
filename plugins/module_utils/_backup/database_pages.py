# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read etcd's database without etcd, by bbolt's layout (internal/common)."""

from __future__ import annotations

import os
import struct
from typing import BinaryIO, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.etcd_snapshot import BRANCH, MAGIC
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import fields

LEAF = 2
NO_PAGE = 2**64 - 1
# What parsing raises if a page is damaged, or if a running member has used it again meanwhile.
MALFORMED = (OverflowError, struct.error, ValueError, LookupError, TypeError, RecursionError)


def checksum(data: bytes) -> int:
    """FNV-1a with 64 bits, as Sum64 in meta.go."""
    digest = 0xCBF29CE484222325
    for byte in data:
        digest = (digest ^ byte) * 0x100000001B3 % 2**64
    return digest


class Pages:
    """The last whole transaction of a database."""

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        first = self._meta(0)
        self._size = first[-1] if first else os.sysconf("SC_PAGESIZE")
        self.transaction, self._root, self._free, pages, _size = max(filter(None, (first, self._meta(self._size))))
        self.length = pages * self._size

    def _meta(self, page: int) -> tuple[int, ...] | None:
        """None for a torn one. bbolt then goes by the other, whose pages are the ones in use."""
        data = self.read(page + 16, 64)
        magic, size, root, free, pages, number, stored = struct.unpack("=I4xI4xQ8xQQQQ", data)
        return (number, root, free, pages, size) if magic == MAGIC and stored == checksum(data[:-8]) else None

    def read(self, place: int, length: int, limit: int = 4096) -> bytes:
        # In a damaged page, a length may be any number.
        return os.pread(self._file.fileno(), min(length, limit), place)

    def _numbers(self, place: int, layout: str) -> tuple[int, ...]:
        return struct.unpack(layout, self.read(place, struct.calcsize(layout)))

    def _below(self, page: int, step: int = 1) -> Iterator[tuple[bytes, int, int]]:
        flags, count = self._numbers(page + 8, "=HH")
        if flags not in (BRANCH, LEAF):
            raise ValueError
        for element in range(page + 16, page + 16 * (count + 1), 16)[::step]:
            if flags == BRANCH:
                yield from self._below(self._numbers(element + 8, "=Q")[0] * self._size, step)
            else:
                start, key, value = self._numbers(element + 4, "=III")
                yield self.read(element + start, key), element + start + key, value

    def _extent(self, page: int) -> range:
        (overflow,) = self._numbers(page * self._size + 12, "=I")
        if (page + overflow) * self._size >= self.length:
            raise ValueError
        return range(page, page + overflow + 1)

    def _tree(self, page: int) -> Iterator[int]:
        place = page * self._size
        flags, count = self._numbers(place + 8, "=HH")
        if flags not in (BRANCH, LEAF):
            raise ValueError
        yield from self._extent(page)
        for element in range(place + 16, place + 16 * (count + 1), 16):
            if flags == BRANCH:
                yield from self._tree(self._numbers(element + 8, "=Q")[0])
                continue
            is_bucket, start, key = self._numbers(element, "=III")
            # A bucket without a page of its own has no buckets in it.
            if is_bucket & 1 and (below := self._numbers(element + start + key, "=Q")[0]):
                yield from self._tree(below)

    def unused(self) -> list[tuple[int, int]]:
        """The place and the length of each page that the transaction does not lead to. The list of free pages is optional, and so not read."""
        used = {0, 1, *self._tree(self._root), *(self._extent(self._free) if self._free != NO_PAGE else ())}
        return [(page * self._size, self._size) for page in range(os.fstat(self._file.fileno()).st_size // self._size) if page not in used]

    def bucket(self, name: bytes, step: int = 1) -> Iterator[tuple[bytes, int, int]]:
        """Each key, with the place and the length of its value. A step of -1 begins with the last."""
        for key, place, _length in self._below(self._root * self._size):
            if key == name:
                # A small bucket has its only page behind its header.
                yield from self._below(self._numbers(place, "=Q")[0] * self._size or place + 16, step)

    def changes(self, step: int = 1) -> Iterator[tuple[str, int, int]]:
        """The key of each revision, with the place and the length of its KeyValue."""
        for _revision, place, length in self.bucket(b"key", step):
            yield next(fields(self.read(place, length, 512)), (1, b""))[1].decode(errors="replace"), place, length
