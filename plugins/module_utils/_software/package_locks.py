# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The locks of APT, dpkg, DNF and rpm: who holds them, and waiting for them with a deadline.

APT waits for dpkg's lock but not for those of its lists and downloads, dpkg and apt-mark wait for none, and DNF waits for ever.
"""

from __future__ import annotations

import fcntl
import os
import re
import struct
from collections.abc import Callable, Iterator
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, last_problem

# Locked by fcntl(2).
LOCKED_FILES = (
    "var/lib/dpkg/lock-frontend",
    "var/lib/dpkg/lock",
    "var/lib/apt/lists/lock",
    "var/cache/apt/archives/lock",
    "var/lib/rpm/.rpm.lock",
)
# They contain the holder's process ID (dnf/lock.py).
PID_FILES = ("var/lib/dnf/rpmdb_lock.pid", "var/cache/dnf/metadata_lock.pid", "var/cache/dnf/download_lock.pid")
# struct flock: type, whence, start, length, process.
_FLOCK = struct.Struct("hhqqi4x")
_BUSY = re.compile(r"Could not get lock|locked by another process")
PAUSE = 1.0


def _locker(path: Path) -> int | None:
    """Ask the kernel who has locked a file, without taking the lock: that would make a package manager fail that starts just then."""
    with path.open("rb") as file:
        kind, *_range, process = _FLOCK.unpack(fcntl.fcntl(file, fcntl.F_GETLK, _FLOCK.pack(fcntl.F_WRLCK, os.SEEK_SET, 0, 0, 0)))
    return None if kind == fcntl.F_UNLCK else int(process)


def _named(path: Path) -> int | None:
    process = path.read_text(encoding="ascii", errors="replace").strip()
    return int(process) if process.isdigit() and Process(int(process)).directory.exists() else None


def _program(process: int) -> str:
    """Return the name alone: arguments can contain a proxy's password."""
    return Process(process).name() or "unknown"


def holders(root: Path) -> Iterator[str]:
    """Yield each lock that is held, with its holder. The caller must hold none itself, since closing the file would release it."""
    for names, holder in ((LOCKED_FILES, _locker), (PID_FILES, _named)):
        for name in names:
            try:
                process = holder(root / name)
            except OSError:  # it belongs to another package manager
                continue
            if process is not None:
                yield f"/{name} is held by process {process} ({_program(process)})"


def still_running(seconds: float, held: str) -> Refused:
    """Return the error for a wait that has timed out."""
    return Refused(f"another package manager is still running after {seconds:g} seconds: {held}. Run again when it has ended")


def wait_for_locks(deadline: Deadline, root: Path) -> None:
    """Return when no package manager holds a lock."""
    if held := last_problem(lambda: "; ".join(holders(root)), deadline, PAUSE):
        raise still_running(deadline.seconds, held)


def when_unlocked(command: Callable[[], Result], patience: float, root: Path) -> Result:
    """Run a command of APT or dpkg when the locks are free, and again if somebody else was quicker to take them."""
    deadline, said = Deadline(patience), ""
    for _attempt in attempts(deadline, PAUSE):
        wait_for_locks(deadline, root)
        done = command()
        if not (done.rc and _BUSY.search(done.stderr)):
            return done
        said = " ".join(done.stderr.split())
    raise still_running(patience, said)
