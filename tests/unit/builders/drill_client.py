# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of drill client."""

from __future__ import annotations

import asyncio
import contextlib
import datetime
import ipaddress
import json
import selectors
import socket
import ssl
from functools import cached_property
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_client
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

NAME = "api.example.org"
JOB: dict[str, Any] = {
    "address": "127.0.0.1",
    "server_name": NAME,
    "token": "whisper",
    "namespace": "quorum-drill",
    "object": "w1",
    "hosts": {"127.0.0.1": "w1"},
    "after": 0,
    "service_port": 0,
    "readyz": "/readyz",
    "rate": 20,
    "write_rate": 10,
    "timeout": 0.5,
    "watch_keepalive": 1,
}


class Clock(selectors.DefaultSelector):
    """Time that goes on only where nothing is left to do, so that a busy machine measures what an idle one does."""

    now = 0.0

    def select(self, timeout: float | None = None) -> list[tuple[selectors.SelectorKey, int]]:
        # What was sent on this machine arrives within the real milliseconds; without a timer the loop waits for a socket alone.
        found = super().select(timeout and min(timeout, 0.005))
        if not found and timeout:
            self.now += timeout
        return found


class Loop(asyncio.SelectorEventLoop):
    """An event loop of that time."""

    def __init__(self) -> None:
        self.clock = Clock()
        super().__init__(self.clock)

    def time(self) -> float:
        return self.clock.now

    async def getaddrinfo(self, host: Any, port: Any, *, family: int = 0, type: int = 0, proto: int = 0, flags: int = 0) -> list[Any]:
        """Names are looked up at once: the thread that does it otherwise would need real time."""
        return socket.getaddrinfo(host, port, family, type, proto, flags)


@pytest.fixture(autouse=True)
def at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drill_client, "CALM", 1)
    monkeypatch.setattr(asyncio.events, "new_event_loop", Loop)
    monkeypatch.setattr(drill_client, "time", SimpleNamespace(time=lambda: 1e9, monotonic=lambda: asyncio.get_running_loop().time()))


def self_signed(path: Path, also: str) -> tuple[Path, str]:
    """A certificate that signs itself: the file with its key, and the PEM to trust."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, path.stem)])
    now = datetime.datetime.now(datetime.timezone.utc)
    made = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(days=1))
        .not_valid_after(now + datetime.timedelta(days=1))
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .add_extension(x509.SubjectAlternativeName([x509.DNSName(NAME), x509.DNSName(also), x509.IPAddress(ipaddress.ip_address("127.0.0.1"))]), critical=False)
        .sign(key, hashes.SHA256())
    )
    pem = made.public_bytes(serialization.Encoding.PEM)
    private = key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    path.write_bytes(private + pem)
    return path, pem.decode()


class Server:
    """What of an API server the client needs, and the faults it may have."""

    def __init__(self) -> None:
        self.objects: dict[str, dict[str, str]] = {}
        self.made: list[str] = []
        self.version = 1
        self.watchers: list[asyncio.StreamWriter] = []
        self.tokens: set[str] = set()
        self.not_older_than: set[str] = set()
        self.refuse_reads = 0
        self.hang_reads = 0
        self.forget_write = ""
        self.connections = 0
        self.delay = 0.0
        self.stopping = False

    @cached_property
    def for_ever(self) -> asyncio.Event:
        """Made where it is first waited for: Python 3.9 ties it to the loop of then."""
        return asyncio.Event()

    def shown(self, name: str) -> dict[str, Any]:
        return {"kind": "ConfigMap", "metadata": {"name": name, "resourceVersion": str(self.version)}, "data": self.objects[name]}

    def event(self, name: str) -> bytes:
        line = json.dumps({"type": "MODIFIED", "object": self.shown(name)}).encode() + b"\n"
        # In two chunks, as a long one may come.
        return b"".join(f"{len(part):x}\r\n".encode() + part + b"\r\n" for part in (line[:7], line[7:]))

    def answer(self, method: str, path: str, body: Any) -> tuple[int, bytes]:
        if path.startswith("/readyz"):
            return (500, b"[+]ping ok\n" * 30 + b"[-]shutdown failed: reason withheld\nreadyz check failed\n") if self.stopping else (200, b"ok")
        place, _mark, query = path.partition("?")
        name = place.rpartition("/")[2]
        if method == "POST":
            name = body["metadata"]["name"]
            assert body["metadata"]["labels"] == {"quorum.kubeadm/probe": "w1"}
            if name in self.objects:
                return 409, b"AlreadyExists"
            self.objects[name] = {}
            self.made.append(name)
        elif method == "PATCH":
            self.objects[name].update(body["data"])
            self.objects[name].pop(self.forget_write, None)
            self.version += 1
            for watcher in self.watchers:
                watcher.write(self.event(name))
        elif method == "DELETE":
            if name not in self.objects:
                return 404, b"NotFound"
            return 200, json.dumps({"kind": "Status", "was": self.objects.pop(name)}).encode()
        elif query == "labelSelector=quorum.kubeadm%2Fprobe%3Dw1":
            return 200, json.dumps({"kind": "List", "items": [self.shown(one) for one in self.objects]}).encode()
        elif self.refuse_reads:
            self.refuse_reads -= 1
            return 503, b'{"message":"etcdserver: no leader"}'
        elif query.startswith("resourceVersion="):
            self.not_older_than.add(query.partition("=")[2])
        return 200, json.dumps(self.shown(name)).encode()

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connections += 1
        with contextlib.suppress(asyncio.IncompleteReadError, ConnectionError, ssl.SSLError):
            while True:
                head = (await reader.readuntil(b"\r\n\r\n")).decode()
                method, path, _version = head.split("\r\n")[0].split(" ")
                headers = dict(line.split(": ", 1) for line in head.split("\r\n")[1:] if line)
                self.tokens.add(headers["Authorization"])
                body = await reader.readexactly(int(headers["Content-Length"]))
                if "watch=true" in path:
                    assert "labelSelector=quorum.kubeadm%2Fprobe%3Dw1&" in path
                    writer.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + b"".join(self.event(name) for name in self.objects))
                    self.watchers.append(writer)
                    await self.for_ever.wait()
                    break
                if method == "GET" and "resourceVersion=" in path and self.hang_reads:
                    self.hang_reads -= 1
                    await self.for_ever.wait()
                    break
                status, content = self.answer(method, path, json.loads(body) if body else None)
                await asyncio.sleep(self.delay)
                writer.write(f"HTTP/1.1 {status} X\r\nContent-Length: {len(content)}\r\n\r\n".encode() + content)
                await writer.drain()
        writer.close()

    def cut_watches(self) -> None:
        for watcher in self.watchers:
            watcher.transport.abort()
        self.watchers.clear()


def of(kind: str, records: list[list[Any]]) -> list[list[Any]]:
    return [one for one in records if one[0] == kind]
