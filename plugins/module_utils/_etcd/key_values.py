# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read keys from any etcd that an API server can use.

The JSON gateway can be off. It also refuses a client certificate with a common name if authentication is on, and fails if etcd's own certificate is not valid
for clients. So this falls back to gRPC.
"""

from __future__ import annotations

import base64
import contextlib
import ssl
from typing import Callable, Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.grpc_call import FAILURES, call, fields, varint

Pairs = list[tuple[bytes, bytes]]
MakeContext = Callable[[], ssl.SSLContext]
# A value has up to 1.5 MiB.
PAGE = 100
# Seconds for a connection, for a page, and for which all members are tried again.
CONNECT, ANSWER, PATIENCE = 3, 30, 15


def by_grpc(url: str, context: ssl.SSLContext, key: bytes, end: bytes) -> Pairs:
    # A RangeRequest (api/etcdserverpb/rpc.proto).
    request = b"\x0a" + varint(len(key)) + key + b"\x12" + varint(len(end)) + end + b"\x18" + varint(PAGE)
    try:
        with contextlib.closing(call(url, context, "KV/Range", request, CONNECT, ANSWER)) as messages:
            answer = next(messages, None)
        if answer is None:
            raise ValueError("the request was refused, as it is without a quorum or without permission to read these keys")
        pairs = (dict(fields(value)) for number, value in fields(answer) if number == 2)
        return [(pair[1], pair.get(5, b"")) for pair in pairs]
    except FAILURES as error:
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
