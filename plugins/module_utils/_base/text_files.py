# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Text files that are whole or not at all."""

from __future__ import annotations

import os
import re
import stat
from pathlib import Path
from typing import Iterable, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic


class TextFile(NamedTuple):
    """A file as it is to be, owned by root."""

    path: str
    content: str
    mode: int


class FileState(NamedTuple):
    """A file as it is; ``content`` is None when there is none."""

    content: str | None
    mode: int
    owned_by_root: bool


def look(path: str) -> FileState:
    """Read a file with what counts of its status."""
    try:
        with open(path, encoding="utf-8", errors="replace", newline="") as file:
            status = os.fstat(file.fileno())
            return FileState(file.read(), stat.S_IMODE(status.st_mode), status.st_uid == 0 and status.st_gid == 0)
    except (FileNotFoundError, NotADirectoryError):
        return FileState(None, 0, False)


def text_of(path: Path) -> str:
    """Return a file's text, empty if there is no such file."""
    return path.read_text(encoding="utf-8", errors="replace") if path.is_file() else ""


def text_if_readable(path: Path) -> str:
    """Return a file's text, empty after any error: a file below /proc or /sys may vanish, or refuse to be read."""
    try:
        return path.read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def plain_pem(text: str) -> str:
    """Return PEM without the byte-order marks of the files that it was read from: Go does not find a block that follows one."""
    return text.replace("\ufeff", "")


def is_as_wanted(file: TextFile, found: FileState) -> bool:
    """Tell whether there is nothing to do."""
    return found == FileState(file.content, file.mode, True)


def unwritten(files: Iterable[TextFile]) -> list[tuple[TextFile, FileState]]:
    """Return the files that are not as they are to be, each with what is there."""
    looked_at = [(file, look(file.path)) for file in files]
    return [(file, found) for file, found in looked_at if not is_as_wanted(file, found)]


def without_hidden(text: str, pattern: str | None) -> str:
    """Return a text without what the pattern matches."""
    return text if pattern is None else re.sub(pattern, "********", text)


def difference(file: TextFile, found: FileState, hidden: str | None = None) -> dict[str, str]:
    """Return what Ansible shows with --diff: of a new program, which no host differs in, that it is new and not the whole of it.

    hidden: a pattern of what is not shown.
    """
    if found.content is None and file.mode & 0o111:
        return {"prepared": f"{file.path}: a new program of {len(file.content.splitlines())} lines\n"}
    return {
        "before_header": file.path,
        "after_header": file.path,
        "before": without_hidden(found.content or "", hidden),
        "after": without_hidden(file.content, hidden),
    }


def write(file: TextFile) -> None:
    """Put the file in its place in one step, so that nobody ever reads half of it."""
    os.makedirs(os.path.dirname(file.path), mode=0o755, exist_ok=True)
    atomic.write(Path(file.path), file.content, file.mode, atomic.ROOT)
