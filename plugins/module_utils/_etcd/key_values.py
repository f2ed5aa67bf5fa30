# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read keys from any etcd that an API server can use.

The JSON gateway can be off. It also refuses a client certificate with a common name if authentication is on, and fails if etcd's own certificate is not valid
for clients. So this falls back to gRPC, with as much of HTTP/2 (RFC 9113) and of protocol buffers as one call of KV.Range needs.
"""

from __future__ import annotations

import base64
import contextlib
import socket
import ssl
import struct
from typing import IO, Any, Callable, Iterator, Sequence
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd

Pairs = list[tuple[bytes, bytes]]
MakeContext = Callable[[], ssl.SSLContext]
# A value has up to 1.5 MiB.
PAGE = 100
# Seconds for a connection, for a page, and for which all members are tried again.
CONNECT, ANSWER, PATIENCE = 3, 30, 15

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RST_STREAM, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 3, 4, 6, 8
END_STREAM, ACK, END_HEADERS = 1, 1, 4
INITIAL_WINDOW_SIZE, WINDOW = 4, 2**30


def _varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + _varint(number >> 7)


def _fields(message: bytes) -> Iterator[tuple[int, Any]]:
    """The number and value of each field; etcd's messages have only integers and byte strings."""
    position = 0

    def varint() -> int:
        nonlocal position
        byte = message[position]
        position += 1
        return byte if byte < 128 else byte & 127 | varint() << 7

    while position < len(message):
        tag, value = varint(), varint()
        if tag & 7 == 0:
            yield tag >> 3, value
        elif tag & 7 == 2:
            position += value
            yield tag >> 3, message[position - value : position]
        else:
            raise ValueError(f"the answer has a field of wire type {tag & 7}")


def _frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + payload


def _request(scheme: str, key: bytes, end: bytes) -> bytes:
    """A RangeRequest (api/etcdserverpb/rpc.proto), with windows so large that the answer needs no flow control."""
    message = b"\x0a" + _varint(len(key)) + key + b"\x12" + _varint(len(end)) + end + b"\x18" + _varint(PAGE)
    headers = {":method": "POST", ":scheme": scheme, ":path": "/etcdserverpb.KV/Range", ":authority": "etcd", "content-type": "application/grpc"}
    literals = "".join(f"\0{len(name):c}{name}{len(value):c}{value}" for name, value in {**headers, "te": "trailers"}.items())
    return (
        PREFACE
        + _frame(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE, WINDOW))
        + _frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW))
        + _frame(HEADERS, END_HEADERS, 1, literals.encode())
        + _frame(DATA, END_STREAM, 1, struct.pack(">BI", 0, len(message)) + message)
    )


def read_response(incoming: IO[bytes], send: Callable[[bytes], object]) -> Pairs:
    """Headers are not decoded: a call that fails has no message, and only a whole message counts."""
    body, deadline = bytearray(), Deadline(ANSWER)
    while deadline.left and len(head := incoming.read(9)) == 9:
        kind, flags, payload = head[3], head[4], incoming.read(int.from_bytes(head[:3], "big"))
        if kind in (SETTINGS, PING) and not flags & ACK:
            send(_frame(kind, ACK, 0, payload if kind == PING else b""))
        elif kind == DATA:
            body += payload
        if len(body) > 5 and struct.unpack_from(">BI", body) == (0, len(body) - 5):
            pairs = (dict(_fields(value)) for number, value in _fields(bytes(body[5:])) if number == 2)
            return [(pair[1], pair.get(5, b"")) for pair in pairs]
        if kind == RST_STREAM or (kind in (DATA, HEADERS) and flags & END_STREAM):
            raise ValueError("the request was refused, as it is without a quorum or without permission to read these keys")
    raise ValueError("no complete answer")


def by_grpc(url: str, context: ssl.SSLContext, key: bytes, end: bytes) -> Pairs:
    try:
        parts = urlsplit(url)
        with contextlib.ExitStack() as stack:
            connection = stack.enter_context(socket.create_connection((parts.hostname, parts.port or etcd.SCHEME_PORTS[parts.scheme]), CONNECT))
            if parts.scheme == "https":
                context.set_alpn_protocols(["h2"])
                connection = stack.enter_context(context.wrap_socket(connection, server_hostname=parts.hostname))
            connection.settimeout(ANSWER)
            connection.sendall(_request(parts.scheme, key, end))
            return read_response(stack.enter_context(connection.makefile("rb")), connection.sendall)
    except (OSError, ValueError, LookupError) as error:
        raise etcd.EtcdError(f"{url}, by gRPC: {error}") from None


def by_gateway(url: str, context: ssl.SSLContext, key: bytes, end: bytes) -> Pairs:
    request = {"key": base64.b64encode(key).decode(), "range_end": base64.b64encode(end).decode(), "limit": PAGE}
    answer = etcd.asker_with(context)(f"{url.rstrip('/')}/v3/kv/range", request)
    return [(base64.b64decode(one["key"]) if end else key, base64.b64decode(one.get("value", ""))) for one in answer.get("kvs", [])]


class Reader:
    """Its reads are linearizable, so a member that has lost the others does not answer from old data. They raise EtcdError if no member answers."""

    def __init__(self, endpoints: Sequence[str], make_context: MakeContext) -> None:
        self._ways = [(way, url, make_context()) for url in endpoints for way in (by_gateway, by_grpc)]

    def _page(self, key: bytes, end: bytes) -> Pairs:
        for _attempt in attempts(Deadline(PATIENCE), 1.0):
            problems = []
            for number, (way, url, context) in enumerate(self._ways):
                try:
                    page = way(url, context, key, end)
                except etcd.EtcdError as error:
                    problems.append(str(error))
                    continue
                self._ways.insert(0, self._ways.pop(number))
                return page
        raise etcd.EtcdError("; ".join(problems) or "no etcd member is known")

    def value(self, key: str) -> bytes | None:
        return next((value for _key, value in self._page(key.encode(), b"")), None)

    def below(self, directory: str) -> Iterator[tuple[str, bytes]]:
        """All keys that begin with the directory and a slash, with their values."""
        start, end = f"{directory}/".encode(), f"{directory}0".encode()
        while page := self._page(start, end):
            yield from ((key.decode(errors="replace"), value) for key, value in page)
            start = page[-1][0] + b"\0"
