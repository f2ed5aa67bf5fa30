# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A large file in parts, each compressed by itself, so that neither end of a connection has to hold all of it."""

from __future__ import annotations

import gzip
import io
import os
from pathlib import Path
from typing import Iterator

# So much of a file travels at once. Ansible keeps what a module prints in memory several times.
PART = 16 * 2**20


def read_part(path: Path, number: int, size: int = PART) -> bytes:
    """Return a part of a file, compressed; empty beyond its end."""
    with path.open("rb") as file:
        file.seek(number * size)
        content = file.read(size)
    # The quickest level takes a fifth of the time of the default one, for a tenth more bytes of a database.
    return gzip.compress(content, 1, mtime=0) if content else b""


def decompressed(part: bytes) -> Iterator[bytes]:
    """Return the content of a part in small pieces; raise OSError, EOFError or zlib.error if it is damaged."""
    with gzip.GzipFile(fileobj=io.BytesIO(part)) as file:
        while piece := file.read(2**18):
            yield piece


def write_part(path: Path, number: int, compressed: bytes, size: int = PART) -> None:
    """Write a part where it belongs; the first makes the file, mode 0600, in a directory that root alone reads."""
    path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
    descriptor = os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | (0 if number else os.O_TRUNC), 0o600)
    with os.fdopen(descriptor, "wb") as file:
        file.seek(number * size)
        file.writelines(decompressed(compressed))
