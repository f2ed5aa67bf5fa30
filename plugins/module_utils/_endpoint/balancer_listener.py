# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A TLS listener that stands in for an API server for a moment, and notes who comes by."""

from __future__ import annotations

import contextlib
import json
import os
import select
import signal
import socket
import ssl
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import FrameType
from typing import Any, NamedTuple, NoReturn, Optional, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.balancer import USER_AGENT
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import parse_listeners

# As `ps` and `ss` show it; the kernel keeps 15 letters.
PROCESS = "quorum-listener"
PATHS = (b"/readyz", b"/healthz", b"/livez")
TLS_HANDSHAKE = b"\x16"
# Word for word what an API server says to one who speaks HTTP where TLS is due. A health check that is content with less would be no longer after init.
NOT_TLS = b"HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n"
PATIENCE = 5.0
# The kinds of check that read a status, and how many of them most load balancers need to find a backend healthy.
STATUS_CHECKS, RISE = ("https", "reporter"), 3
# Set in the listener's process when it is to fail its health checks.
FAILING = threading.Event()


class Files(NamedTuple):
    """Where a listener that runs leaves its traces."""

    pid: Path = Path("/run/quorum.kubeadm.listener.pid")
    report: Path = Path("/run/quorum.kubeadm.listener.json")
    proc: Path = Path("/proc")


class Traffic:
    """Who connected, and how: kind is tcp (not a word), http (without TLS), tls (a handshake alone), https, reporter (HTTP to its port), or probe (ours)."""

    LIMIT = 32

    def __init__(self) -> None:
        # Signal handlers take it too, and may interrupt each other.
        self._lock = threading.RLock()
        self._probes = 0
        self._others: dict[tuple[str, str], int] = {}
        self._untold = 0

    def count(self, source: str, kind: str) -> None:
        """Note a connection."""
        with self._lock:
            if kind == "probe":
                self._probes += 1
            elif (source, kind) in self._others or len(self._others) < self.LIMIT:
                self._others[source, kind] = self._others.get((source, kind), 0) + 1
            else:
                self._untold += 1

    def report(self) -> dict[str, Any]:
        """What was noted."""
        with self._lock:
            others = [{"source": source, "kind": kind, "connections": count} for (source, kind), count in sorted(self._others.items())]
            return {"probes": self._probes, "others": others, "untold": self._untold}


def _status(found: bool) -> bytes:
    return b"404 Not Found" if not found else b"500 Internal Server Error" if FAILING.is_set() else b"200 OK"


def report(connection: socket.socket) -> str:
    """Serve one connection as the health reporter does, and return of which kind it was."""
    with connection, contextlib.suppress(OSError):
        connection.settimeout(PATIENCE)
        request = connection.recv(1024)
        if request.startswith(TLS_HANDSHAKE):
            return "tls"
        if path := request.split()[1:2]:
            connection.sendall(b"HTTP/1.0 %s\r\nContent-Length: 0\r\n\r\n" % _status(path == [b"/"]))
            return "reporter"
    return "tcp"


def answer(connection: socket.socket, context: ssl.SSLContext, page: str) -> str:
    """Serve one connection and return of which kind it was."""
    kind = "tcp"
    try:
        connection.settimeout(PATIENCE)
        first = connection.recv(1, socket.MSG_PEEK)
        if first and first != TLS_HANDSHAKE:
            kind = "http"
            connection.recv(8192)  # what is unread would turn the answer into a reset
            connection.sendall(NOT_TLS)
        elif first:
            kind = "tls"
            with context.wrap_socket(connection, server_side=True) as server:
                request = b""
                while b"\r\n\r\n" not in request and len(request) < 8192 and (chunk := server.recv(8192)):
                    request += chunk
                if request:
                    kind = "probe" if USER_AGENT.encode() in request else "https"
                    found = request.split(b" ", 2)[1:2] and request.split(b" ", 2)[1].partition(b"?")[0] in PATHS
                    body = page.encode() if found else b"not found\n"
                    status = _status(bool(found))
                    server.sendall(b"HTTP/1.1 %s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s" % (status, len(body), body))
    except OSError:
        # Health checks hang up as soon as they have seen enough.
        pass
    finally:
        connection.close()
    return kind


def bind(port: int) -> socket.socket:
    """Listen at all addresses of the host, as an API server does."""
    if socket.has_dualstack_ipv6():
        return socket.create_server(("::", port), family=socket.AF_INET6, dualstack_ipv6=True, backlog=256)
    return socket.create_server(("0.0.0.0", port), backlog=256)


def launch(listener: socket.socket, context: ssl.SSLContext, page: str, lifetime: int, files: Files = Files(), health: socket.socket | None = None) -> int:
    """Serve in a process of its own, which ends after ``lifetime`` seconds whatever happens. Return its number."""
    files.report.unlink(missing_ok=True)
    listeners = [listener, *([health] if health else [])]
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            os.setsid()
            if os.fork() == 0:
                _detach(listeners, writer)
                # The kernel's own alarm ends the process even where Python hangs.
                signal.signal(signal.SIGALRM, signal.SIG_DFL)
                signal.alarm(lifetime)
                atomic.write(files.pid, f"{os.getpid()}\n", mode=None)
                os.write(writer, str(os.getpid()).encode())
                os.close(writer)
                _serve(listeners, context, page, files)
        finally:
            # Never back into the code that called, nor through the cleaning up that is its parent's.
            os._exit(0)
    os.close(writer)
    os.waitpid(child, 0)
    with os.fdopen(reader, "rb") as told:
        return int(told.read() or 0)


def _detach(listeners: Sequence[socket.socket], writer: int) -> None:
    """Hold nothing that somebody may wait for: SSH waits until all that has its standard output is gone."""
    os.chdir("/")
    null = os.open(os.devnull, os.O_RDWR)
    for standard in (0, 1, 2):
        os.dup2(null, standard)
    keep = {0, 1, 2, *(one.fileno() for one in listeners), writer}
    for descriptor in {int(name) for name in os.listdir("/proc/self/fd")} - keep:
        try:
            os.close(descriptor)
        except OSError:  # the one that listed them
            pass
    Path("/proc/self/comm").write_text(PROCESS, encoding="ascii")


def _serve(listeners: Sequence[socket.socket], context: ssl.SSLContext, page: str, files: Files) -> NoReturn:
    traffic = Traffic()

    def tell(number: int, _frame: Optional[FrameType]) -> None:
        if number == signal.SIGUSR2:
            FAILING.set()
            return
        atomic.write(files.report, json.dumps(traffic.report()), mode=None)
        if number == signal.SIGTERM:
            os._exit(0)

    def attend(connection: socket.socket, source: str, is_api: bool) -> None:
        traffic.count(source, answer(connection, context, page) if is_api else report(connection))

    for number in (signal.SIGTERM, signal.SIGUSR1, signal.SIGUSR2):
        signal.signal(number, tell)
    with ThreadPoolExecutor(max_workers=64) as side_by_side:
        while True:
            for listener in select.select(listeners, [], [])[0]:
                connection, peer = listener.accept()
                side_by_side.submit(attend, connection, str(peer[0]).removeprefix("::ffff:"), listener is listeners[0])


def running(files: Files = Files()) -> int | None:
    """Return the number of the listener's process, None when there is none."""
    try:
        process = processes.Process(int(files.pid.read_text(encoding="ascii")), files.proc)
    except (OSError, ValueError):
        return None
    # Numbers are given to others later.
    return process.pid if process.name() == PROCESS and process.is_running() else None


def fail_checks(wait: float, files: Files = Files()) -> bool:
    """Let the listener fail its health checks, once it has passed some or after `wait` seconds. Return whether any check reads the status."""
    pid, counts = running(files), []
    if pid is None:
        return False
    for _attempt in attempts(Deadline(wait), 0.5):
        files.report.unlink(missing_ok=True)
        processes.send([pid], signal.SIGUSR1)
        wait_until(files.report.exists, Deadline(PATIENCE), 0.02)
        others = (step_records.load(files.report) or {"others": []})["others"]
        counts = [one["connections"] for one in others if one["kind"] in STATUS_CHECKS]
        only_connects = not counts and any(one["kind"] == "tcp" and one["connections"] > 1 for one in others)
        if only_connects or max(counts, default=0) >= RISE:
            break
    processes.send([pid], signal.SIGUSR2)
    return bool(counts)


def stop(files: Files = Files()) -> dict[str, Any] | None:
    """End the listener and return what it saw, None when it tells nothing any more."""
    processes.stop(lambda: [pid] if (pid := running(files)) else [], PATIENCE, 0.02)
    seen: dict[str, Any] | None = step_records.load(files.report)
    for file in (files.pid, files.report):
        file.unlink(missing_ok=True)
    return seen


def listening_process(port: int, proc: Path = Path("/proc")) -> str | None:
    """Return who listens at a port, for people; None when nobody does."""
    # Without IPv6 there is no tcp6.
    inodes = {one["inode"] for table in ("tcp", "tcp6") for one in parse_listeners(text_if_readable(proc / "net" / table)) if one["port"] == port}
    wanted = {f"socket:[{inode}]" for inode in inodes}
    for process in processes.all_processes(proc) if wanted else ():
        if wanted.intersection(process.open_files()):
            return f"{process.name()} (process {process.pid})"
    return "a process that cannot be seen" if wanted else None
