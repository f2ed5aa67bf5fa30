# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting with a deadline, and doing something meanwhile."""

from __future__ import annotations

import contextlib
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from .commands import CommandFailed


def wait_for(what, probe, *, seconds, accept=bool, pause=1.0):
    """The first value of `probe` that is accepted. A probe that fails is repeated; at the deadline its last value or error is shown."""
    __tracebackhide__ = True
    deadline = time.monotonic() + seconds
    while True:
        try:
            last = probe()
        except CommandFailed as error:
            last = error
        else:
            if accept(last):
                return last
        if time.monotonic() >= deadline:
            raise AssertionError(f"waited {seconds} s for {what}; last seen: {last}")
        time.sleep(pause)


def in_parallel(function, items):
    with ThreadPoolExecutor(max_workers=len(items) or 1) as threads:
        return list(threads.map(function, items))


@contextlib.contextmanager
def meanwhile(function):
    """Call `function` in a thread, with an event that is set when the block ends. Its result is in the future that this yields, and its error is raised."""
    ended, threads = threading.Event(), ThreadPoolExecutor(max_workers=1)
    future = threads.submit(function, ended)
    try:
        yield future
    finally:
        ended.set()
        threads.shutdown(wait=False)
    future.result()
