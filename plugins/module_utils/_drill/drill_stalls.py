# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Record when this host's keepalived could not send advertisements, and why.

The drill runs this by itself (see drill_background) on the active router: it is given its job on standard input and imports the standard library alone.
It writes one JSON list a line; `t` is the end of a stall.

    ["begun", t]
    ["paused", t, seconds]    the processor that keepalived was on ran nothing of this host
    ["waited", t, seconds]    keepalived was runnable, and the kernel did not run it
    ["blocked", t, seconds]   keepalived was stopped, or in uninterruptible sleep
    ["ended", t]              missing if keepalived ended first
"""

from __future__ import annotations

import contextlib
import json
import os
import signal
import time
from pathlib import Path
from typing import Any, Mapping, NamedTuple

INTERVAL = 0.02
# With the default timings, a stall of 0.22 s can move the address.
SHORTEST = 0.1


class Sample(NamedTuple):
    """The kernel's counters, in seconds."""

    time: float
    own_wait: float
    wait: float
    stolen: Mapping[int, float]
    processor: int
    blocked: bool


def run_queue_wait(process: int) -> float:
    return int(Path(f"/proc/{process}/schedstat").read_bytes().split()[1]) / 1e9


def steal_times(stat: str) -> dict[int, float]:
    """By processor, from /proc/stat."""
    rows = (line.split() for line in stat.splitlines()[1:] if line.startswith("cpu"))
    return {int(row[0][3:]): int(row[8]) / os.sysconf("SC_CLK_TCK") for row in rows}


def sample(process: int) -> Sample:
    fields = Path(f"/proc/{process}/stat").read_bytes().rpartition(b")")[2].split()
    stolen = steal_times(Path("/proc/stat").read_text(encoding="ascii"))
    while True:
        # A wait between reading the counter and the clock would look like a pause.
        own_wait, now = run_queue_wait(os.getpid()), time.monotonic()
        if own_wait == run_queue_wait(os.getpid()):
            return Sample(now, own_wait, run_queue_wait(process), stolen, int(fields[36]), fields[0] in b"DTt")


def stalls(before: Sample, after: Sample, blocked_since: float) -> dict[str, float]:
    """Those that ended between two samples. Not every pause is reported as steal time, but a timer that is late without a wait in the run queue shows it."""
    late = after.time - before.time - INTERVAL - (after.own_wait - before.own_wait)
    found = {
        "paused": max(late, after.stolen[before.processor] - before.stolen[before.processor]),
        "waited": after.wait - before.wait,
        "blocked": before.time - blocked_since if before.blocked and not after.blocked else 0.0,
    }
    return {kind: round(seconds, 3) for kind, seconds in found.items() if seconds >= SHORTEST}


def main(job: Mapping[str, Any]) -> None:
    """Sample the process `job["process"]` until told to stop or the time is over."""
    signals: list[int] = []
    for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
        signal.signal(number, lambda received, _frame: signals.append(received))
    with contextlib.suppress(OSError):
        os.nice(-10)
    with open(job["path"], "a", encoding="utf-8", buffering=1) as file:

        def record(what: str, *more: float) -> None:
            file.write(json.dumps([what, round(time.time(), 3), *more]) + "\n")

        before = sample(job["process"])
        blocked_since, end = before.time, before.time + job["seconds"]
        record("begun")
        while not signals and before.time < end:
            # A hypervisor can pause one processor alone.
            with contextlib.suppress(OSError):
                os.sched_setaffinity(0, {before.processor})
            time.sleep(INTERVAL)
            after = sample(job["process"])
            for kind, seconds in stalls(before, after, blocked_since).items():
                record(kind, seconds)
            before, blocked_since = after, blocked_since if before.blocked else after.time
        record("ended")
