# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""As much of HTTP/2 (RFC 9113) and of protocol buffers as one gRPC call to etcd needs."""

from __future__ import annotations

import contextlib
import socket
import ssl
import struct
import time
from typing import IO, Any, Callable, Generator, Iterator
from urllib.parse import urlsplit

FAILURES = (OSError, ValueError, LookupError)
PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
INITIAL_WINDOW_SIZE, WINDOW = 4, 2**30


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def fields(message: bytes) -> Iterator[tuple[int, Any]]:
    """The number and value of each field; etcd's messages have only integers and byte strings."""
    position = 0

    def integer() -> int:
        nonlocal position
        byte = message[position]
        position += 1
        return byte if byte < 128 else byte & 127 | integer() << 7

    while position < len(message):
        tag, value = integer(), integer()
        if tag & 7 == 0:
            yield tag >> 3, value
        elif tag & 7 == 2:
            position += value
            yield tag >> 3, message[position - value : position]
        else:
            raise ValueError(f"the answer has a field of wire type {tag & 7}")


def _frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _request(scheme: str, method: str, message: bytes) -> bytes:
    headers = {":method": "POST", ":scheme": scheme, ":path": f"/etcdserverpb.{method}", ":authority": "etcd", "content-type": "application/grpc"}
    literals = "".join(f"\0{len(name):c}{name}{len(value):c}{value}" for name, value in {**headers, "te": "trailers"}.items())
    return (
        PREFACE
        + _frame(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, WINDOW))
        + _frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW))
        + _frame(HEADERS, END_HEADERS, 1, literals.encode())
        + _frame(DATA, END_STREAM, 1, struct.pack(">BI", 0, len(message)) + message)
    )


def _messages(incoming: IO[bytes], send: Callable[[bytes], object], timeout: float) -> Iterator[bytes]:
    body, received, last = bytearray(), 0, time.monotonic()
    while time.monotonic() - last < timeout and len(head := incoming.read(9)) == 9:
        kind, flags, payload = head[3], head[4], incoming.read(int.from_bytes(head[:3], "big"))
        if kind in (SETTINGS, PING) and not flags & ACK:
            send(_frame(kind, ACK, 0, payload if kind == PING else b""))
        elif kind == DATA:
            body += payload
            received += len(payload)
        # etcd stops sending when the window of the connection or of the stream is used up.
        if received > WINDOW // 2:
            send(b"".join(_frame(WINDOW_UPDATE, 0, stream, struct.pack(">I", received)) for stream in (0, 1)))
            received = 0
        while len(body) >= (end := 5 + int.from_bytes(body[1:5], "big")):
            if body[0] or end == 5:
                raise ValueError("the answer is compressed or empty")
            yield bytes(body[5:end])
            del body[:end]
            last = time.monotonic()
        if kind == RST_STREAM or (kind in (DATA, HEADERS) and flags & END_STREAM):
            return
    raise ValueError("no complete answer")


def call(url: str, context: ssl.SSLContext, method: str, message: bytes, connect: float, timeout: float) -> Generator[bytes, None, None]:
    """Yield the whole messages of the answer; raise one of FAILURES. The seconds are for the connection, and for each message.

    Headers are not decoded, so a call that etcd refuses or aborts just ends: the caller must know whether it has all messages.
    """
    parts = urlsplit(url)
    with contextlib.ExitStack() as stack:
        connection = stack.enter_context(socket.create_connection((parts.hostname, parts.port or {"http": 80, "https": 443}[parts.scheme]), connect))
        if parts.scheme == "https":
            context.set_alpn_protocols(["h2"])
            try:
                connection = secured = stack.enter_context(context.wrap_socket(connection, server_hostname=parts.hostname, do_handshake_on_connect=False))
            finally:
                # The caller also uses it for the JSON gateway.
                context.set_alpn_protocols(["http/1.1"])
            secured.do_handshake()
        connection.settimeout(timeout)
        connection.sendall(_request(parts.scheme, method, message))
        yield from _messages(stack.enter_context(connection.makefile("rb")), connection.sendall, timeout)
