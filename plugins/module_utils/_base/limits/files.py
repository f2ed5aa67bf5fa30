# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the files and downloads that a user names, up to a limit."""

from __future__ import annotations

import errno
import os
import stat
from http.client import IncompleteRead
from io import BufferedIOBase
from pathlib import Path
from typing import IO

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.limits.values import FILE, Limits

_CHUNK = 1 << 20


class OverLimit(OSError):
    """Whoever reports a file that cannot be read reports this one too."""

    def __init__(self, reason: str, path: str | Path | None = None) -> None:
        super().__init__(errno.EFBIG, reason, path)

    def __str__(self) -> str:
        return str(self.strerror)


def regular(path: str | Path, limits: Limits | None = None) -> Path:
    """The path, for whatever opens it. Raises OSError for a pipe or a device, which may never end, and with `limits` for a larger file."""
    status = os.stat(path)
    # Opening a directory has its own error.
    if not (stat.S_ISREG(status.st_mode) or stat.S_ISDIR(status.st_mode) or os.fspath(path) == os.devnull):
        raise OverLimit("it is not a regular file", path)
    if limits and status.st_size > limits.size:
        raise OverLimit(f"it {limits.too_large}", path)
    return Path(path)


def read_stream(stream: IO[bytes] | BufferedIOBase, limits: Limits = FILE) -> bytes:
    """All of a download, or of what is being decompressed. Raises OSError, or IncompleteRead."""
    content = bytearray()
    while chunk := stream.read(_CHUNK):
        content += chunk
        if len(content) > limits.size:
            raise OverLimit(f"it {limits.too_large}")
    # Read in parts, an HTTP response that is cut off just ends.
    if missing := getattr(stream, "length", None):
        raise IncompleteRead(bytes(content), missing)
    return bytes(content)


def read_file(path: str | Path, limits: Limits = FILE) -> bytes:
    """Raises OSError."""
    with regular(path, limits).open("rb") as file:
        return read_stream(file, limits)
