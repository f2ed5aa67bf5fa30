# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find what a run has left at work on this host: by a variable in its environment, or by a file that it has open or locked, all of which children inherit."""

from __future__ import annotations

import fcntl
import os
from pathlib import Path
from typing import Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import Process, all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts

# Set by the plays of a procedure for everything that they start.
VARIABLE = "QUORUM_KUBEADM_RUN"


def processes(run: str, root: Path = Path("/")) -> list[str]:
    """Return the processes whose environment names the run."""
    return _others(root, lambda process: f"{VARIABLE}={run}" in process.environment())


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
    return _others(root, lambda process: wanted in process.open_files())


def _others(root: Path, belongs: Callable[[Process], bool]) -> list[str]:
    """Return the processes, but this one, that belong to what is looked for, each with its number and its command line."""
    return [f"{one.pid} ({' '.join(one.command()).strip()[:80]})" for one in all_processes(root / "proc") if one.pid != os.getpid() and belongs(one)]
