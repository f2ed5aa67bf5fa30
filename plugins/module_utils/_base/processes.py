# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find processes in /proc, and stop them.

A process can end at any moment, so what cannot be read of it is empty.
"""

from __future__ import annotations

import contextlib
import os
import signal
import time
from pathlib import Path
from typing import Callable, Collection, Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until

PROC = Path("/proc")
# The kernel cuts the name of a process after so many bytes.
NAME_LENGTH = 15
PAUSE = 0.1

Find = Callable[[], Collection[int]]
"""Returns the processes in question. It is called before each signal, because the kernel reuses IDs."""


def _text(path: Path) -> str:
    try:
        return path.read_bytes().decode("utf-8", "replace")
    except OSError:
        return ""


def _target(link: Path) -> str:
    try:
        return os.readlink(link)
    except OSError:
        return ""


def _entries(directory: Path) -> list[Path]:
    try:
        return list(directory.iterdir())
    except OSError:
        return []


def _is_zombie(thread: Path) -> bool:
    return "(zombie)" in _text(thread / "status")


class Process:
    """A process, which is read anew for each question."""

    def __init__(self, pid: int, proc: Path = PROC) -> None:
        self.pid = pid
        self.directory = proc / str(pid)

    def _threads(self) -> Iterator[Path]:
        """The main thread can exit while another still writes to a disk. It shows nothing once it has released its memory, and the others are asked."""
        yield self.directory
        if "\nVmSize:" not in _text(self.directory / "status"):
            yield from _entries(self.directory / "task")

    def _first(self, read: Callable[[Path], str], name: str) -> str:
        return next(filter(None, (read(thread / name) for thread in self._threads())), "")

    def _stat(self, field: int) -> int | None:
        """By its number in proc_pid_stat(5). The second is the name in parentheses, which may contain anything."""
        fields = _text(self.directory / "stat").rpartition(")")[2].split()
        return int(fields[field - 3]) if len(fields) > field - 3 else None

    def name(self) -> str:
        """A zombie has one too."""
        return _text(self.directory / "comm").rstrip("\n")

    def command(self) -> list[str]:
        """Has at least one word, which may be empty."""
        return self._first(_text, "cmdline").rstrip("\0").split("\0")

    def environment(self) -> list[str]:
        """As NAME=value."""
        return self._first(_text, "environ").split("\0")

    def program(self) -> str:
        return self._first(_target, "exe")

    def cgroup(self) -> str:
        return "".join(_text(thread / "cgroup") for thread in self._threads() if not _is_zombie(thread))

    def descriptors(self) -> list[Path]:
        return next(filter(None, (_entries(thread / "fd") for thread in self._threads())), [])

    def open_files(self) -> list[str]:
        """Paths in its own mount namespace, and sockets as `socket:[inode]`."""
        return [target for target in map(_target, self.descriptors()) if target]

    def parent(self) -> int | None:
        return self._stat(4)

    def start_ticks(self) -> int | None:
        """Since the boot."""
        return self._stat(22)

    def started(self) -> float:
        """In seconds since the epoch. Raises OSError if it is gone."""
        if (ticks := self.start_ticks()) is None:
            raise ProcessLookupError(f"there is no process {self.pid}")
        return time.time() - time.clock_gettime(time.CLOCK_BOOTTIME) + ticks / os.sysconf("SC_CLK_TCK")

    def is_running(self) -> bool:
        return any(not _is_zombie(thread) and thread.exists() for thread in self._threads())

    def is_on_host_network(self) -> bool:
        own = self.directory.parent / "self/ns/net"
        for thread in self._threads():
            with contextlib.suppress(OSError):
                return (thread / "ns/net").samefile(own)
        return not own.exists()


def all_processes(proc: Path = PROC) -> list[Process]:
    return [Process(int(entry), proc) for entry in os.listdir(proc) if entry.isdigit()] if proc.is_dir() else []


def send(pids: Iterable[int], number: int = signal.SIGTERM) -> None:
    """Signal those that are still there."""
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def terminate(find: Find, seconds: float, pause: float = PAUSE, sleep: Callable[[float], None] | None = None) -> bool:
    """Send SIGTERM once, and return whether none was left in time."""
    send(find())
    return wait_until(lambda: not find(), Deadline(seconds), pause, sleep)


def kill(find: Find, seconds: float, pause: float = PAUSE) -> bool:
    """Send SIGKILL, also to those that start meanwhile, and return whether none was left in time."""

    def none_left() -> bool:
        found = find()
        send(found, signal.SIGKILL)
        return not found

    return wait_until(none_left, Deadline(seconds), pause)


def stop(find: Find, seconds: float, pause: float = PAUSE) -> bool:
    """Terminate, then kill, with so many seconds for each. Processes that start meanwhile are replacements, and are spared."""
    old = set(find())

    def left() -> set[int]:
        return old.intersection(find())

    return terminate(left, seconds, pause) or kill(left, seconds, pause)
