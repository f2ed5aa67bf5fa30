# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the files of a tar file that may be damaged, in bounded memory and time."""

from __future__ import annotations

import contextlib
import gzip
import os
import posixpath
import tarfile
import tempfile
import zlib
from collections.abc import Iterator
from pathlib import Path
from typing import IO, cast

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue

GZIP = b"\x1f\x8b"
MIB = 2**20
MOST_FILES = 10_000
# Bytes of all headers of one file. tarfile reads extended ones into memory, whatever size they claim.
LARGEST_HEADER = 2**14
# An archive consists of compressed parts, so gzip gains little on it, apart from its few text files.
EXPANSION, TEXT = 10, 256 * MIB
# What tarfile lets through from headers that are not what they claim.
MALFORMED = (tarfile.TarError, OSError, EOFError, ValueError, LookupError, OverflowError, RecursionError, zlib.error)


class _Headers:
    """A file of which only so much may be read."""

    def __init__(self, file: IO[bytes]) -> None:
        self._file, self.left = file, LARGEST_HEADER
        self.seek, self.tell = file.seek, file.tell

    def read(self, size: int) -> bytes:
        self.left -= size
        if size < 0 or self.left < 0:
            raise tarfile.TarError("a header is too long")
        return self._file.read(size)


class TarMembers:
    """The regular files of a tar file, by their paths below the directory that has `landmark`. All methods raise RefusedValue."""

    def __init__(self, file: IO[bytes], name: str, landmark: str) -> None:
        self._file, self._name = file, name
        found: dict[str, tuple[int, int]] = {}
        headers = _Headers(file)
        with _reading(name):
            file.seek(0)
            with tarfile.open(fileobj=cast("IO[bytes]", headers), mode="r:") as tar:
                for count, member in enumerate(tar, 1):
                    if count > MOST_FILES:
                        raise RefusedValue(f"{name} is not an archive of a cluster: it has more than {MOST_FILES} files")
                    # Each later member would get a copy of them.
                    tar.pax_headers = {}
                    member.pax_headers = {}
                    headers.left = LARGEST_HEADER
                    if member.isreg() and not member.issparse():
                        found[posixpath.normpath(member.name)] = member.offset_data, member.size
        self._top = min((posixpath.dirname(path) for path in found if posixpath.basename(path) == landmark), key=len, default="")
        self._found = found

    def read(self, path: str, limit: int) -> bytes:
        try:
            start, size = self._found[posixpath.join(self._top, path)]
        except KeyError:
            raise RefusedValue(f"{self._name} is not a complete archive: it has no {path[:100]}") from None
        if not 0 <= size <= limit:
            raise RefusedValue(f"{self._name} is damaged: {path[:100]} has {size} bytes, and can have at most {limit}")
        with _reading(self._name):
            self._file.seek(start)
            return self._file.read(size)


@contextlib.contextmanager
def _reading(name: str) -> Iterator[None]:
    try:
        yield
    except RefusedValue:
        raise
    except MALFORMED as error:
        raise RefusedValue(f"{name} is not a complete archive ({str(error)[:100]})") from None


def opened(path: Path, scratch: str = "") -> IO[bytes]:
    """Open a tar file. One that was gzipped is expanded into a file without a name, since its members are read in any order."""
    if not path.is_file():
        raise RefusedValue(f"{path} is not a file" if path.exists() else f"there is no {path} on the controller")
    with contextlib.ExitStack() as on_failure, _reading(str(path)):
        file: IO[bytes] = on_failure.enter_context(path.open("rb"))
        if file.read(len(GZIP)) == GZIP:
            file.close()
            file = on_failure.enter_context(tempfile.TemporaryFile(dir=None if os.environ.get("TMPDIR") else scratch or None))
            limit = TEXT + EXPANSION * path.stat().st_size
            with gzip.open(path) as compressed:
                while piece := compressed.read(MIB):
                    if file.tell() > limit:
                        raise RefusedValue(f"{path} is damaged: it expands to more than {limit // MIB} MiB, which no archive of its size does")
                    file.write(piece)
        on_failure.pop_all()
    return file
