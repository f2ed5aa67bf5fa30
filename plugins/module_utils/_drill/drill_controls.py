# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What drill_client does besides during a procedure: control requests, and connections that stay open."""

from __future__ import annotations

import asyncio
import contextlib
import itertools
from collections.abc import Iterable, Mapping
from typing import Any, Protocol

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import FAILURES, Refused, why

# Every API server's certificate has this name, also while the endpoint gets another one.
API_SERVER_NAME = "kubernetes"
# Only an answer tells a slow server from one that cannot be reached, so a control request waits long for it.
CONTROL_TIMEOUT = 60.0
# Seconds after a failure, since the next request costs a handshake.
CONTROL_PAUSE = 1.0
# Seconds between two requests on a kept connection. An API server says for five seconds that it is stopping.
KEPT_PAUSE = 1.0
KEPT_PATH = "/readyz?exclude=etcd&exclude=etcd-readiness&exclude=informer-sync"

Streams = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Client(Protocol):
    """What is used of drill_client's."""

    job: Mapping[str, Any]

    def now(self) -> float:
        """The time of the records."""

    def record(self, *values: Any) -> None:
        """Write a record."""

    async def connect(self, address: str, port: int, name: str) -> Streams:
        """Open a verified connection."""

    async def get(self, streams: Streams, path: str) -> None:
        """Read something over it."""


class Controls:
    """Control requests: with each read through the endpoint, one directly to an API server.

    Handshakes are what costs, so the servers are asked in turn over connections that stay open. While a request is overdue all are asked, and the one
    whose turn it is over a new connection. No server has more than one request at a time.
    """

    def __init__(self, client: Client, servers: Mapping[str, str]) -> None:
        self._client, self._servers = client, servers
        self._turns = itertools.cycle(servers)
        self._open: dict[str, Streams] = {}
        self._asking: dict[str, asyncio.Task[None]] = {}

    def send(self, path: str, overdue: bool) -> None:
        """Begin the requests that are due, for /readyz and the object at `path`."""
        turn = next(self._turns, None)
        for host in self._servers:
            if (overdue or host == turn) and (host not in self._asking or self._asking[host].done()):
                if overdue and host == turn:
                    self._close(host)
                self._asking[host] = asyncio.ensure_future(self._measure(host, path))

    async def _ask(self, host: str, path: str) -> None:
        client = self._client
        if host not in self._open:
            self._open[host] = await client.connect(self._servers[host], client.job["api_server_port"], API_SERVER_NAME)
        # The object is read from etcd, for which writes and some requests for /readyz wait: most of the latter get a cached result.
        for one in (client.job["readyz"], path):
            await client.get(self._open[host], one)

    async def _measure(self, host: str, path: str) -> None:
        start, failed = self._client.now(), None
        try:
            await asyncio.wait_for(self._ask(host, path), CONTROL_TIMEOUT)
        except FAILURES as error:
            failed = why(error, "control", CONTROL_TIMEOUT)
        self._client.record("d", start, self._client.now(), failed, host)
        if failed:
            self._close(host)
            await asyncio.sleep(CONTROL_PAUSE)

    def _close(self, host: str) -> None:
        if host in self._open:
            self._open.pop(host)[1].transport.abort()

    async def end(self) -> None:
        """Give up what is unanswered."""
        await cancel(self._asking.values())
        for host in self._servers:
            self._close(host)


class KeptConnections:
    """The latest connection through the endpoint to each API server, kept open as a kubelet or a controller keeps its own.

    Health checks turn new connections away from a server that stops, so those hardly show whether it was drained. One that is kept does.
    """

    def __init__(self, client: Client) -> None:
        self._client = client
        self._held: dict[bytes, asyncio.Task[None]] = {}

    def keep(self, streams: Streams, certificate: bytes) -> None:
        """Take a connection over, in the place of the last one to the server with that certificate."""
        if certificate in self._held:
            self._held[certificate].cancel()
        self._held[certificate] = asyncio.ensure_future(self._hold(streams))
        self._held[certificate].add_done_callback(lambda _task: streams[1].transport.abort())

    async def _hold(self, streams: Streams) -> None:
        stopping = False
        with contextlib.suppress(*FAILURES):
            while not stopping:
                await asyncio.sleep(KEPT_PAUSE)
                try:
                    await self._client.get(streams, KEPT_PATH)
                except Refused as error:
                    stopping = "shutdown" in str(error).partition("failed checks: ")[2].split(", ")
        self._client.record("s", self._client.now(), stopping)

    async def end(self) -> None:
        """Close them."""
        await cancel(self._held.values())


async def cancel(tasks: Iterable[asyncio.Task[None]]) -> None:
    """End tasks, and wait until they have."""
    await asyncio.gather(*(task for task in tasks if task.cancel()), return_exceptions=True)
