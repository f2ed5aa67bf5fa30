"""Commands that must succeed, and daemons that are known by a pid file."""

from __future__ import annotations

import contextlib
import os
import shlex
import signal
import subprocess
import time
from collections.abc import Callable
from pathlib import Path


class LabError(Exception):
    """A failure with a message for the user."""


def run(*command: str | Path, seconds: float = 300) -> str:
    words = [str(word) for word in command]
    try:
        ended = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, timeout=seconds)
    except (OSError, subprocess.TimeoutExpired) as error:
        raise LabError(str(error)) from None
    if ended.returncode:
        raise LabError(f"{shlex.join(words)} has exit status {ended.returncode}: {ended.stderr.strip()}")
    return ended.stdout


def succeeds(*command: str | Path, seconds: float = 300) -> bool:
    try:
        run(*command, seconds=seconds)
    except LabError:
        return False
    return True


def wait_for(what: str, probe: Callable[[], bool], seconds: float, pause: float = 0.1) -> None:
    deadline = time.monotonic() + seconds
    while not probe():
        if time.monotonic() > deadline:
            raise LabError(f"waited {seconds:g} s for {what}")
        time.sleep(pause)


def _identity(pid: int) -> str | None:
    """What tells a running process from every other one that has had, or will have, its id."""
    try:
        state, *fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    except OSError:
        return None
    boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
    return None if state == "Z" else f"{pid}\n{boot} {fields[18]}\n"


class Daemon:
    """Its pid file has the process id, and on a second line the boot and the start time."""

    def __init__(self, pid_file: Path) -> None:
        self.pid_file, self.log = pid_file, pid_file.with_suffix(".log")

    @property
    def pid(self) -> int | None:
        """None unless it runs."""
        recorded = self.pid_file.read_text() if self.pid_file.exists() else ""
        first = recorded.partition("\n")[0]
        return int(first) if first.isdigit() and _identity(int(first)) == recorded else None

    def start(self, *command: str | Path) -> None:
        with self.log.open("w") as log:
            # In a group of its own, Ctrl-C in the terminal does not reach it.
            process = subprocess.Popen([str(word) for word in command], stdin=subprocess.DEVNULL, stdout=log, stderr=log, process_group=0)
        self.pid_file.write_text(_identity(process.pid) or "")

    def require_running(self) -> None:
        if not self.pid:
            raise LabError(f"{self.pid_file.stem} has ended: {self.log.read_text(errors='replace').strip()}")

    def stop(self) -> None:
        """At once: nothing of the lab has anything to save."""
        if pid := self.pid:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGKILL)
            wait_for(f"process {pid} to end", lambda: not self.pid, seconds=60)
        self.pid_file.unlink(missing_ok=True)
