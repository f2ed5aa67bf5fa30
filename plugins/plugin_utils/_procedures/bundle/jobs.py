# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Run the work on a bundle in parallel: each piece once, with retries and progress."""

from __future__ import annotations

import errno
import os
import sys
import threading
import time
from collections.abc import Callable, Hashable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager
from typing import Any, TypeVar

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.manifests import ManifestError
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import abridged

T = TypeVar("T")
AT_ONCE = 8
PAUSES = (1.0, 2.0, 4.0, 8.0)
LONGEST_PAUSE = 120.0
HEARTBEAT = 10.0


class Transient(Refused):
    """Another attempt may succeed."""

    def __init__(self, text: str, pause: float = 0.0) -> None:
        super().__init__(text)
        self.pause = pause


class Skipped(Exception):
    """A job that was not done, because of check mode or the failure of another one."""


def explained(error: OSError, directory: str) -> str:
    if error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG):
        return f"{directory}: {error.strerror}; free some space, or write another cluster_bundle_path"
    return f"{error.filename or directory}: {error.strerror or error}; correct that, or write another cluster_bundle_path"


class Jobs:
    """Jobs may start and await each other, so only the transfers among them are limited in number."""

    def __init__(self, say: Callable[[str], None], check: bool = False) -> None:
        self.say, self.check = say, check
        self.transfers: list[str] = []
        self._pool, self._slots = ThreadPoolExecutor(sys.maxsize), threading.Semaphore(AT_ONCE)
        self._lock, self._stop = threading.Lock(), threading.Event()
        self._futures: dict[Hashable, Future[Any]] = {}
        self._running: list[str] = []
        self._done = self._bytes = 0
        self._parent = os.getppid()

    def start(self, work: Callable[..., T], *arguments: Hashable) -> Future[T]:
        """The same call is made only once."""
        with self._lock:
            if (work, arguments) not in self._futures:
                self._futures[work, arguments] = self._pool.submit(work, *arguments)
            return self._futures[work, arguments]

    def proceed(self, arrived: int = 0, pause: float = 0.0) -> None:
        """Count bytes, and end the calling job if the run ends."""
        with self._lock:
            self._bytes += arrived
        if self._stop.wait(pause):
            raise Skipped

    @contextmanager
    def transfer(self, title: str) -> Iterator[Callable[[], None]]:
        """Yields a function that lets the next transfer begin, for a job that has only local work left."""
        self.transfers.append(title)
        if self.check:
            raise Skipped
        with ExitStack() as slot:
            slot.enter_context(self._slots)
            self.proceed()
            self._running.append(title)
            try:
                yield slot.close
            except OSError:  # of the disk, which all jobs share
                self._stop.set()
                raise
            finally:
                self._running.remove(title)
        with self._lock:
            self._done += 1
            self.say(f"  [{self._done}/{len(self.transfers)}] {title}")

    def retried(self, attempt: Callable[[], T]) -> T:
        pauses = list(PAUSES)
        while True:
            try:
                return attempt()
            except Transient as error:
                if not pauses or error.pause > LONGEST_PAUSE:
                    # Without a network, each waiting job would take as long again.
                    self._stop.set()
                    why = f"the server asks to wait {error.pause:.0f} s" if pauses else f"{len(PAUSES) + 1} attempts"
                    raise Refused(f"{error} ({why}); run again later, or set cluster_bundle_mirrors or cluster_http_proxy") from None
                pause = max(pauses.pop(0), error.pause)
                self.say(f"  {error}; trying again in {pause:.0f} s")
                self.proceed(pause=pause)

    def _pending(self) -> list[Future[Any]]:
        with self._lock:
            return [future for future in self._futures.values() if not future.done()]

    def problems(self, directory: str) -> list[str]:
        """Wait for all jobs, and return why some have failed."""
        said = time.monotonic()
        try:
            while pending := self._pending():
                wait(pending, timeout=0.2)
                # Ansible's worker has a session of its own, and outlives a playbook that is killed.
                if os.getppid() != self._parent:
                    raise Refused("the playbook was killed")
                if time.monotonic() - said > HEARTBEAT and self._running:
                    said = time.monotonic()
                    self.say(f"  {self._bytes >> 20} MiB so far; waiting for {abridged(list(self._running), 3)}")
        except BaseException:
            self._stop.set()
            raise
        found = set()
        for error in (future.exception() for future in self._futures.values()):
            if isinstance(error, (Refused, ManifestError, OSError)):
                found.add(explained(error, directory) if isinstance(error, OSError) else str(error))
            elif error and not isinstance(error, Skipped):
                raise error
        return sorted(found)
