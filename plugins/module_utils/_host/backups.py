# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copy a file before it is replaced or removed. Other stores choose their own place, and copy with `copy`.

The store in this file takes what the collection did not write itself.
A header proves nothing, since it survives an edit. So the checksums of what was written are recorded on the host.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import socket
from pathlib import Path
from typing import TYPE_CHECKING, Callable, Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import TextFile
from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import FILE as ENCRYPTION_FILE

# Services on the hosts use this file without Ansible.
if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

# Far from the originals: many daemons read every file of their directory.
DIRECTORY = Path("/var/lib/quorum.kubeadm")
BACKUPS, CHECKSUMS = "backups", "checksums"
# More than the last one: a run can be killed between record and file, and a change can be rolled back.
REMEMBERED = 4


def _checksum(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()


def _record(path: str) -> Path:
    return DIRECTORY / CHECKSUMS / _checksum(os.fsencode(path))


def _recorded(path: str) -> list[str]:
    try:
        return _record(path).read_text(encoding="ascii").split()
    except (FileNotFoundError, PermissionError):
        return []


def is_unedited(path: str, content: bytes) -> bool | None:
    """Tell whether the collection wrote this content to a path; None where it has no record of the path."""
    recorded = _recorded(path)
    return _checksum(content) in recorded if recorded else None


def is_latest(path: str, content: bytes) -> bool:
    """Tell whether this is what the collection last wrote to a path."""
    return _recorded(path)[:1] == [_checksum(content)]


def last_written(path: str) -> float:
    """Return when the collection last wrote to a path, in seconds since the epoch; 0 without a record."""
    return _record(path).stat().st_mtime if _record(path).exists() else 0.0


def _backup_path(file: TextFile) -> Path | None:
    """Return where the present content has to be copied to; None where replacing it loses nothing."""
    # The keyring keeps its keys, and the plan refuses a file at this path that somebody else wrote.
    if file.path == ENCRYPTION_FILE or not os.path.isfile(file.path):
        return None
    content = Path(file.path).read_bytes()
    if content == file.content.encode() or is_unedited(file.path, content):
        return None
    return _place(os.path.abspath(file.path), content)


def _place(name: str, content: bytes) -> Path:
    return DIRECTORY / BACKUPS / f"{name.lstrip('/')}.{_checksum(content)[:8]}"


def _private_directory(name: str) -> None:
    (DIRECTORY / name).mkdir(mode=0o700, parents=True, exist_ok=True)


def copy(source: Path, target: Path, temporary: str = atomic.HIDDEN) -> None:
    """Copy a file in one step, with its owner, mode, times and extended attributes, which include the SELinux label."""
    status = source.stat()
    # Opening a named pipe would block.
    if not source.is_file():
        raise shutil.SpecialFileError(f"{source} is not a regular file")
    with source.open("rb") as original, atomic.writing(target, owner=(status.st_uid, status.st_gid), temporary=temporary) as file:
        shutil.copyfileobj(original, file)
        file.flush()
        shutil.copystat(source, file.fileno())  # type: ignore[arg-type]  # unlike a name, a descriptor cannot become a link


def copy_tree(source: Path, target: Path) -> None:
    """Copy a directory, with links as links."""
    shutil.copytree(source, target, symlinks=True, dirs_exist_ok=True, copy_function=lambda file, copied: copy(Path(file), Path(copied)))


def in_memory(paths: Iterable[Path]) -> Callable[[], None]:
    """Read those of the files that exist, and return a function that puts them back."""
    held = [(path, path.read_bytes(), path.stat()) for path in paths if path.is_file()]

    def put_back() -> None:
        for path, content, status in held:
            atomic.rewrite(path, content, status)

    return put_back


def _prepared(backup: Path) -> Path:
    _private_directory(BACKUPS)
    backup.parent.mkdir(parents=True, exist_ok=True)
    return backup


def keep_copy(path: Path) -> str:
    """Copy a file to the backups, whoever wrote it, and return where it is."""
    backup = _place(os.path.abspath(path), path.read_bytes())
    # A reset looks for keys under this temporary name, too.
    copy(path, _prepared(backup), atomic.NEW)
    return str(backup)


def keep_text(name: str, text: str) -> str:
    """Put a text that is in no file among the backups, and return where it is."""
    backup = _place(name, text.encode())
    atomic.write(_prepared(backup), text, mode=None)
    return str(backup)


def _remember(path: str, content: bytes) -> None:
    _private_directory(CHECKSUMS)
    checksums = list(dict.fromkeys([_checksum(content), *_recorded(path)]))
    atomic.write(_record(path), "\n".join(checksums[:REMEMBERED]) + "\n", mode=None)


@contextlib.contextmanager
def recording(paths: Iterable[Path]) -> Iterator[None]:
    """Record what a program writes to these paths meanwhile. Not where it changes somebody else's content, of which it may keep a part."""
    before = {path: path.read_bytes() if path.is_file() else None for path in paths}
    yield
    for path, old in before.items():
        new = path.read_bytes() if path.is_file() else None
        if new is not None and new != old and (old is None or is_unedited(str(path), old)):
            _remember(str(path), new)


def back_up(module: AnsibleModule, files: Iterable[TextFile]) -> dict[str, str]:
    """Call before the files are written: copy what they replace, say where, and return the backups by path. Check mode only says it."""
    backups = {}
    for file in files:
        backup = _backup_path(file)
        if not module.check_mode:
            if backup:
                copy(Path(file.path), _prepared(backup), atomic.NEW)
            _remember(file.path, file.content.encode())
        if backup:
            backups[file.path] = str(backup)
            kept = "would be kept" if module.check_mode else "is kept"
            # With the host's name, since Ansible prints equal warnings once.
            module.warn(f"{socket.gethostname()}: {file.path} has content that quorum.kubeadm has no record of writing; a copy {kept} as {backup}")
    return backups
