# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replace a file in one step, on a host or on the controller: a reader sees the old content or the new, also after a kill or a loss of power.

The new file is created beside its target, so it gets the SELinux type of that directory. A symbolic link at either name is replaced, never followed:
a caller that wants to keep a link resolves the path first.
"""

from __future__ import annotations

import contextlib
import errno
import os
import stat
from pathlib import Path
from typing import BinaryIO, Callable, Iterator

ROOT = (0, 0)
PRIVATE = 0o600
# Patterns of temporary names. They are fixed, so that the next run removes what a killed one has left. The kubelet ignores a name that begins with a dot.
HIDDEN, PARTIAL, NEW = ".{}.quorum", ".{}.partial", "{}.new"


def unique() -> str:
    """Return a pattern for a file that several runs may write at once."""
    return ".{}." + os.urandom(4).hex()


@contextlib.contextmanager
def _beside(path: Path, temporary: str, dir_fd: int | None = None) -> Iterator[Path]:
    """Yield a free name, and rename what the block has made there."""
    beside = path.with_name(temporary.format(path.name))
    with contextlib.suppress(FileNotFoundError):
        os.unlink(beside, dir_fd=dir_fd)
    try:
        yield beside
        os.replace(beside, path, src_dir_fd=dir_fd, dst_dir_fd=dir_fd)
    except BaseException:
        with contextlib.suppress(OSError):
            os.unlink(beside, dir_fd=dir_fd)
        raise


@contextlib.contextmanager
def writing(
    path: Path,
    mode: int | None = PRIVATE,
    owner: tuple[int, int] | None = None,
    *,
    temporary: str = HIDDEN,
    dir_fd: int | None = None,
    check: Callable[[Path], object] | None = None,
) -> Iterator[BinaryIO]:
    """Yield an open file that takes the place of the path, unless the block raises.

    Without a mode the umask decides; without an owner the file is the process's. check: is given the closed file before the rename, and may raise.
    """

    def create(name: str, flags: int) -> int:
        return os.open(name, flags, 0o666 if mode is None else PRIVATE, dir_fd=dir_fd)

    with _beside(path, temporary, dir_fd) as beside:  # pylint: disable=contextmanager-generator-missing-cleanup  # this is a context manager too
        with open(beside, "xb", opener=create) as file:
            # Only if needed: a mounted share may refuse both.
            if owner:
                os.fchown(file.fileno(), *owner)
            if mode is not None and mode != PRIVATE:
                os.fchmod(file.fileno(), mode)
            yield file
            file.flush()
            # Otherwise XFS keeps an empty file if the power is lost within half a minute.
            os.fsync(file.fileno())
        if check:
            check(beside)


def write(path: Path, content: str | bytes, mode: int | None = PRIVATE, owner: tuple[int, int] | None = None, *, dir_fd: int | None = None) -> None:
    """Give a path this content; see `writing`."""
    with writing(path, mode, owner, dir_fd=dir_fd) as file:
        file.write(content.encode() if isinstance(content, str) else content)


def rewrite(path: Path, content: str | bytes, like: os.stat_result | None = None, *, dir_fd: int | None = None) -> None:
    """Write a file with the mode and owner that it has, or with those of `like`."""
    status = like or os.stat(path, dir_fd=dir_fd)
    write(path, content, status.st_mode & 0o777, (status.st_uid, status.st_gid), dir_fd=dir_fd)


def rewrite_mounted(path: Path, content: bytes) -> None:
    """Rewrite a file that may be a mount point, as /etc/hosts is in a container."""
    try:
        rewrite(path, content)
    except OSError as error:
        if error.errno != errno.EBUSY:
            raise
        overwrite(path, content)


def overwrite(path: Path, content: bytes) -> None:
    """Write in place, for a bind mount, which would go on showing a replaced file. That is not atomic, but the file is never empty."""
    with open(os.open(path, os.O_WRONLY | os.O_NOFOLLOW), "wb") as file:
        file.write(content)
        file.truncate()


@contextlib.contextmanager
def users_directory(path: Path) -> Iterator[int]:
    """Yield the `dir_fd` of a directory that a user can replace by a link. Such a link may lead only to a directory of that user."""
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        opened, named = os.fstat(descriptor), path.lstat()
        if not os.path.samestat(opened, named) and not (stat.S_ISLNK(named.st_mode) and named.st_uid in (0, os.geteuid(), opened.st_uid)):
            raise PermissionError(f"{path} is a user's symbolic link to a directory of another user: remove the link, or name the real path")
        yield descriptor
    finally:
        os.close(descriptor)


def link(path: Path, target: Path | str) -> None:
    """Make a path a symbolic link."""
    with _beside(path, HIDDEN) as beside:
        beside.symlink_to(target)


def replace(beside: Path | str, target: Path | str) -> None:
    """Rename a file that an earlier task has written beside its target."""
    with open(beside, "rb") as file:
        os.fsync(file.fileno())
    os.replace(beside, target)


def is_temporary(path: Path) -> bool:
    """Tell whether a killed run has left this file under the usual temporary name."""
    return path.match(HIDDEN.format("*"))
