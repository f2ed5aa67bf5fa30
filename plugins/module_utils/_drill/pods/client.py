# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The view from a pod: drill_client in a pod's network namespace, so that no image needs a client. Beside b, o, v, c, l, x and z, it records:

[stream, start, end, why]  a request that is not repeated; the streams are api, dns, service, single, deployment, and witness (the target's pod, directly)
["lost", t]                the witness has not answered since t; the Deployment is scaled up now
["settled", t]             everything serves again without the target
"""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import itertools
import math
import os
import signal
import socket
import struct
from collections.abc import AsyncIterator, Iterator, Mapping
from typing import Any, TextIO

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import FAILURES, Refused, why
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_client import main as run_client
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_controls import Streams, cancel

CLONE_NEWNET = 0x40000000
RATE = 5
# Seconds without a failure. A dead endpoint that gets every second request escapes 20 of them once in a million times.
SETTLED = 4.0
# Seconds without an answer of the witness.
LOST = 1.0
STARTING = 30.0
# client-go's seconds: to connect, until it pings a silent connection, and for the answer.
DIAL, IDLE, PING = 30, 30, 15
# conntrack keeps an unanswered connection for two minutes, and sends another from the same port to the same dead pod. The kernel may choose a port
# again, so the client counts through these. It starts by the clock, which passes more ports a second than the round before can have used.
PORTS = range(10000, 30000)
PORTS_A_SECOND = 10 * RATE


def resolver(configuration: str) -> tuple[str, str]:
    """The name server in a pod's resolv.conf, and the full name of the Service kubernetes; empty for what it does not say."""
    lines = [line.split() for line in configuration.splitlines()]
    servers, domains = ([word for words in lines if words[:1] == [key] for word in words[1:]] for key in ("nameserver", "search"))
    return next(iter(servers), ""), next((f"kubernetes.default.{domain.rstrip('.')}" for domain in domains if domain.startswith("svc.")), "")


def question(name: str, ipv6: bool) -> bytes:
    """A DNS query for an address."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    return struct.pack("!6H", 1, 0x0100, 1, 0, 0, 0) + labels + struct.pack("!BHH", 0, 28 if ipv6 else 1, 1)


def check_answer(answer: bytes) -> None:
    """Raise unless a DNS answer has a record."""
    if answer[3] & 15 or not answer[7]:
        raise Refused(f"no address, response code {answer[3] & 15}")


async def connected(address: str, port: int, kind: socket.SocketKind, source_port: int) -> socket.socket:
    """The kernel chooses for a source port of 0."""
    with contextlib.ExitStack() as closing:
        own = closing.enter_context(socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET, kind))
        own.setblocking(False)
        if source_port:
            own.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            own.bind(("", source_port))
        await asyncio.get_running_loop().sock_connect(own, (address, port))
        closing.pop_all()
        return own


async def exchange(address: str, port: int, kind: socket.SocketKind, message: bytes, source_port: int = 0) -> bytes:
    """From a new port, so that the Service chooses an endpoint anew. A connection alone would not do: the kernel accepts it for a frozen process."""
    loop = asyncio.get_running_loop()
    with await connected(address, port, kind, source_port) as own:
        await loop.sock_sendall(own, message)
        if not (answer := await loop.sock_recv(own, 4096)):
            raise EOFError
        return answer


class PodClient(Client):
    """Its watch follows the writes of the endpoint's client on the same node."""

    def __init__(self, job: Mapping[str, Any], file: TextIO) -> None:
        super().__init__(job, file)
        self._streams = ["api", "dns", *job["servers"]]
        self._question = question(job["dns_name"], ":" in job["address"])
        self._answered = dict.fromkeys([*self._streams, "watch"], -math.inf)
        self._failed = dict.fromkeys(self._streams, -math.inf)
        self._unanswered = 0
        self._lost = False
        self._counters: dict[str, Iterator[int]] = {}

    def _source_port(self, address: str) -> int:
        """Each destination has its own count, so that the watch's port does not come round while the watch is open."""
        return PORTS[next(self._counters.setdefault(address, itertools.count(int(self.now() * PORTS_A_SECOND)))) % len(PORTS)]

    async def connect(self, address: str, port: int, name: str) -> Streams:
        async def dial() -> Streams:
            own = await connected(address, port, socket.SOCK_STREAM, self._source_port(address))
            return await self._handshake(name, sock=own)

        return await asyncio.wait_for(dial(), DIAL)

    def _keep_alive(self, writer: asyncio.StreamWriter) -> None:
        """Stands for client-go's ping, to which the next owner of the address answers with a reset."""
        raw = writer.get_extra_info("socket")
        raw.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        raw.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, IDLE)

    async def chunks(self, reader: asyncio.StreamReader) -> AsyncIterator[bytes]:
        parts = super().chunks(reader)
        with contextlib.suppress(StopAsyncIteration):
            while not self.stop.is_set():
                yield await asyncio.wait_for(parts.__anext__(), IDLE + PING)  # pylint: disable=unnecessary-dunder-call  # Python 3.9 has no anext

    def record(self, *values: Any) -> None:
        if values[0] == "v":
            self._answered["watch"] = values[1]
        super().record(*values)

    async def request(self, stream: str) -> None:
        """Raise one of FAILURES unless it is answered."""
        if stream == "api":
            await self.once("GET", "/version")
        elif stream == "dns":
            check_answer(await exchange(self.job["name_server"], 53, socket.SOCK_DGRAM, self._question))
        else:
            address, port = self.job["servers"][stream]
            await exchange(address, port, socket.SOCK_STREAM, struct.pack("!H", len(self._question)) + self._question, self._source_port(address))

    async def _failure(self, stream: str) -> str | None:
        try:
            await asyncio.wait_for(self.request(stream), self.timeout)
        except FAILURES as error:
            self._failed[stream] = self.now()
            return why(error, stream, self.timeout)
        self._answered[stream] = self.now()
        return None

    async def begin(self, what: str) -> None:
        if what == ("witness" if self._lost else "deployment"):
            return
        # Counted and not timed, so that a pause of this program is no loss.
        self._unanswered += what == "witness"
        start = self.now()
        failed = await self._failure(what)
        if what == "witness" and not failed:
            self._unanswered = 0
        self.record(what, start, self.now(), failed)

    def _is_settled(self, lost: float) -> bool:
        now = self.now()
        answering = all(now - when < self.timeout for stream, when in self._answered.items() if stream != "witness")
        # The other streams have one endpoint each.
        return answering and now - max(lost + self.timeout, *(self._failed[stream] for stream in ("api", "dns", "service"))) > SETTLED

    async def _follow_loss(self) -> None:
        while self._unanswered <= LOST * RATE:
            await asyncio.sleep(1 / RATE)
        self._lost, lost = True, self._answered["witness"]
        self.record("lost", lost)
        scaled = False
        while not (self.stop.is_set() or (scaled and self._is_settled(lost))):
            if not scaled:
                with contextlib.suppress(*FAILURES):
                    await asyncio.wait_for(self.once("PATCH", self.job["scale"], {"spec": {"replicas": 1}}), self.timeout)
                    scaled = True
            await asyncio.sleep(1 / RATE)
        if not self.stop.is_set():
            self.record("settled", self.now())

    async def _why_not_calm(self) -> str:
        """Wait until everything has answered for a second: a node learns of new pods after they are ready."""
        end, in_a_row = self.now() + STARTING, 0
        while in_a_row < RATE:
            failures = await asyncio.gather(*(self._failure(stream) for stream in self._streams if stream != "deployment"))
            in_a_row = 0 if any(failures) else in_a_row + 1
            if any(failures) and (self.now() > end or self.stop.is_set()):
                return "; ".join(filter(None, failures))
            await asyncio.sleep(1 / RATE)
        return ""

    async def main(self) -> None:
        loop = asyncio.get_running_loop()
        loop.add_signal_handler(signal.SIGTERM, self.stop.set)
        loop.call_later(float(self.job["seconds"]), self.stop.set)
        if problem := await self._why_not_calm():
            self.record("x", self.now(), problem)
            return
        beside = [asyncio.ensure_future(one) for one in (self.watch(), self._follow_loss())]
        self.record("b", self.now())
        await asyncio.gather(*(self.every(RATE, stream) for stream in self._streams))
        await cancel(beside)


def main(job: Mapping[str, Any]) -> None:
    """Enter the pod's network, and do the job."""
    with open(job["network"], "rb") as network:
        # os.setns needs Python 3.12.
        if ctypes.CDLL(None, use_errno=True).setns(network.fileno(), CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), job["network"])
    run_client(job, PodClient)
