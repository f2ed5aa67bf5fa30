# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The URLs and forwarded ports of applications that a user wants measured. Logins and queries are secrets, which no message repeats."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import re
import socket
import ssl
import string
from concurrent.futures import ThreadPoolExecutor
from typing import Any, NamedTuple
from urllib.parse import quote, unquote_to_bytes, urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import system_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_answers import FAILURES, Refused, why
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_controls import Streams

PORTS = {"http": 80, "https": 443}


class Url(NamedTuple):
    """A URL, ready to be asked."""

    scheme: str
    host: str
    port: int
    shown: str
    """Host, port and path."""
    request: bytes


def url_list(value: Any) -> Any:
    """The URLs in a text, as after -e; any other value as it is. Only a comma before a scheme separates, since a URL may have others."""
    if not isinstance(value, str):
        return value
    text = value.strip()
    text = text[1:-1] if text.startswith("[") and text.endswith("]") else text
    return [url for part in re.split(r"""[,\s]+(?=["']?\w+://)""", text) if (url := part.strip("\"', "))]


def parse_url(text: str) -> Url:
    """Raise ValueError with what is wrong."""
    text = text.strip()
    if not text.lower().startswith(("http://", "https://")):
        raise ValueError("does not begin with http:// or https://")
    if " " in text or not text.isprintable():
        raise ValueError("has a space or a control character")
    try:
        parts = urlsplit(text)
        host, port = (parts.hostname or "").encode("idna").decode(), parts.port
    except ValueError:
        host, port = "", None
    if not re.fullmatch(r"[\w.:-]+", host) or port == 0:
        raise ValueError("has no valid host and port")
    # A second URL, or a login that a /, ? or # has cut short. Either would be printed.
    if re.search("@|://", parts.path or parts.query + parts.fragment):
        raise ValueError("has @ or :// after its host")
    authority = (f"[{host}]" if ":" in host else host) + (f":{port}" if port else "")
    target = quote((parts.path or "/") + (f"?{parts.query}" if parts.query else ""), safe=string.punctuation)
    head = [f"GET {target} HTTP/1.1", f"Host: {authority}", "User-Agent: quorum.kubeadm", "Accept: */*", "Connection: close"]
    if parts.username is not None:
        head.append("Authorization: Basic " + base64.b64encode(unquote_to_bytes(f"{parts.username}:{parts.password or ''}")).decode())
    return Url(parts.scheme, host, port or PORTS[parts.scheme], authority + parts.path, "\r\n".join([*head, "", ""]).encode())


class UrlRequests:
    """Requests for one URL, each over a new connection."""

    def __init__(self, url: Url, timeout: float) -> None:
        self.url, self._timeout = url, timeout
        self._context = system_context() if url.scheme == "https" else None
        # A lookup cannot be cancelled, and in the loop's own threads slow ones would hold up the requests to the API.
        self._thread = ThreadPoolExecutor(1)
        self._lookup: asyncio.Future[Any] | None = None

    async def _connect(self) -> Streams:
        host, port = self.url.host, self.url.port
        if self._lookup is None or self._lookup.done():
            self._lookup = asyncio.get_running_loop().run_in_executor(self._thread, socket.getaddrinfo, host, port, 0, socket.SOCK_STREAM)
        *others, last = [one[4][0] for one in await asyncio.shield(self._lookup)]
        name = host if self._context else None
        for address in others:
            with contextlib.suppress(OSError):
                return await asyncio.open_connection(address, port, ssl=self._context, server_hostname=name)
        return await asyncio.open_connection(last, port, ssl=self._context, server_hostname=name)

    async def once(self) -> str | None:
        """Why a request has failed, or None. Of the answer only the status is used: the rest may repeat the query."""
        doing = "connect"

        async def steps() -> None:
            nonlocal doing
            reader, writer = await self._connect()
            try:
                doing, status = "request", 100
                writer.write(self.url.request)
                while status < 200:
                    found = re.match(rb"HTTP/1\.\d (\d{3})", await reader.readuntil(b"\r\n\r\n"))
                    if not found:
                        raise Refused("the answer is not HTTP")
                    status = int(found[1])
                if status >= 400:
                    raise Refused(f"status {status}")
            finally:
                writer.transport.abort()

        try:
            await asyncio.wait_for(steps(), self._timeout)
        except FAILURES as error:
            return why(error, doing, self._timeout)
        return None


def greeting(protocol: str, address: str) -> bytes:
    """What an HTTP or a TLS server answers by itself, without an application's data."""
    if protocol == "http":
        host = f"[{address}]" if ":" in address else address
        return f"OPTIONS * HTTP/1.1\r\nHost: {host}\r\nUser-Agent: quorum.kubeadm\r\nConnection: close\r\n\r\n".encode()
    hello = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        system_context().wrap_bio(ssl.MemoryBIO(), hello, server_hostname=address).do_handshake()
    return hello.read()


async def greet(address: str, port: int, sent: bytes, timeout: float) -> str | None:
    """Why no backend has answered a new connection, or None. HAProxy accepts one without any backend, but in TCP mode it sends no byte of its own."""
    doing = "connect"

    async def steps() -> None:
        nonlocal doing
        reader, writer = await asyncio.open_connection(address, port)
        try:
            doing = "request"
            writer.write(sent)
            await reader.readexactly(1)
        finally:
            writer.transport.abort()

    try:
        await asyncio.wait_for(steps(), timeout)
    except FAILURES as error:
        return why(error, doing, timeout)
    return None
