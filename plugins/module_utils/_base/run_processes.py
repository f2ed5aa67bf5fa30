# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a run has left at work on this host: by a variable in its environment, or by a file that it has open or locked, all of which children inherit."""

from __future__ import annotations

import fcntl
import os
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts

# Set by the plays of a procedure for everything that they start.
VARIABLE = "QUORUM_KUBEADM_RUN"


def processes(run: str, root: Path = Path("/")) -> list[str]:
    """Return the processes whose environment names the run."""
    wanted = f"{VARIABLE}={run}".encode()
    return _others(root, lambda process: wanted in (process / "environ").read_bytes().split(b"\0"))


def take_lock(how: Callable[[int, int], object], descriptor: int, patience: float) -> bool:
    """Lock a file by flock or lockf, and wait for whoever has locked it; return whether it was free within so many seconds."""
    for _attempt in attempts(Deadline(patience), 0.5):
        try:
            how(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return True
        except BlockingIOError:
            continue
    return False


def having_open(path: Path, root: Path = Path("/")) -> list[str]:
    """Return the processes that have a file open."""
    wanted = os.path.realpath(path)
    return _others(root, lambda process: any(os.path.realpath(link) == wanted for link in (process / "fd").iterdir()))


def _others(root: Path, belongs: Callable[[Path], bool]) -> list[str]:
    """Return the processes, but this one, that belong to what is looked for, each with its number and its command line."""
    found = []
    for process in (root / "proc").iterdir():
        if not process.name.isdigit() or int(process.name) == os.getpid():
            continue
        try:
            if belongs(process):
                words = (process / "cmdline").read_bytes().replace(b"\0", b" ").decode("utf-8", "replace").strip()
                found.append(f"{process.name} ({words[:80]})")
        except OSError:  # it is gone
            continue
    return found
