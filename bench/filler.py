"""Fill the etcd member of this machine with keys that no API server caches, check them, or delete them. bench/repair runs this on control planes.

Usage: filler.py fill BYTES | check | delete
"""

from __future__ import annotations

import base64
import hashlib
import http.client
import json
import ssl
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

PKI = "/etc/kubernetes/pki/etcd"
FIRST, END = b"filler/", b"filler0"
# With its key, a value fills 16 pages. Larger ones would be quicker, but etcd keeps the last thousands of requests in memory.
VALUE, STORED = 65000, 65536
WRITERS = 8


class Member:
    def __init__(self) -> None:
        context = ssl.create_default_context(cafile=f"{PKI}/ca.crt")
        context.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
        context.load_cert_chain(f"{PKI}/healthcheck-client.crt", f"{PKI}/healthcheck-client.key")
        self._connection = http.client.HTTPSConnection("127.0.0.1", 2379, timeout=120, context=context)

    def ask(self, path: str, **request: object) -> Any:
        body, deadline = json.dumps(request, default=lambda value: base64.b64encode(value).decode()).encode(), time.monotonic() + 60
        # On a busy disk, etcd elects another leader now and then.
        while True:
            self._connection.request("POST", f"/v3/{path}", body)
            answer = self._connection.getresponse()
            said = answer.read()
            if answer.status == 200:
                return json.loads(said)
            if time.monotonic() > deadline:
                sys.exit(f"{path}: {said.decode()}")
            time.sleep(0.2)

    def read(self, field: str, **request: object) -> list[bytes]:
        return [base64.b64decode(pair[field]) for pair in self.ask("kv/range", **request).get("kvs", [])]

    def keys(self) -> Iterator[bytes]:
        start = FIRST
        while page := self.read("key", key=start, range_end=END, keys_only=True, limit=500):
            yield from page
            start = page[-1] + b"\0"


def digest(content: bytes) -> bytes:
    return hashlib.sha256(content).hexdigest().encode()


def fill(size: int) -> None:
    """The values are cut from the cluster's own objects. gzip looks back 32 KiB, so it gains nothing from their repetition."""
    member = Member()
    objects = b"".join(member.read("value", key=b"/registry/", range_end=b"/registry0"))
    there = len(list(member.keys()))
    missing = (size - int(member.ask("maintenance/status")["dbSizeInUse"])) // STORED

    def write(writer: int) -> None:
        own = Member()
        for number in range(there + writer, there + missing, WRITERS):
            start = number * VALUE % (len(objects) - VALUE)
            value = objects[start : start + VALUE]
            own.ask("kv/put", key=b"%s%06d-%s" % (FIRST, number, digest(value)), value=value)

    with ThreadPoolExecutor(WRITERS) as threads:
        list(threads.map(write, range(WRITERS)))


def check() -> None:
    """Print the number of keys and their hash. Every 50th value is compared with the hash in its key."""
    member = Member()
    keys = list(member.keys())
    for key in keys[::50]:
        if not key.endswith(digest(member.read("value", key=key)[0])):
            sys.exit(f"{key.decode()} has another value")
    print(len(keys), digest(b"".join(keys)).decode())


def delete() -> None:
    member = Member()
    revision = member.ask("kv/deleterange", key=FIRST, range_end=END)["header"]["revision"]
    member.ask("kv/compaction", revision=revision, physical=True)


if __name__ == "__main__":
    {"fill": lambda: fill(int(sys.argv[2])), "check": check, "delete": delete}[sys.argv[1]]()
