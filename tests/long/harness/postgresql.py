# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client outside the cluster that writes to PostgreSQL, and a count of the ready instances."""

from __future__ import annotations

import contextlib
import itertools
import json
import socket
import struct
import time

from . import client
from .applications import DATABASE
from .commands import CommandFailed
from .machines import CP1

ADDRESS = (CP1.address, 30032)
INTERVAL = 0.1
INSTANCES = f"/api/v1/namespaces/{DATABASE}/pods?labelSelector=cnpg.io/podRole%3Dinstance"


@contextlib.contextmanager
def session():
    """A function that runs SQL on the primary, and returns the first column. It raises OSError unless the server confirms the transaction."""
    with socket.create_connection(ADDRESS, timeout=1) as connection, connection.makefile("rb") as stream:
        connection.settimeout(5)

        def read(size):
            if len(data := stream.read(size)) < size:
                raise ConnectionError("PostgreSQL has closed the connection")
            return data

        def exchange(kind, body):
            connection.sendall(kind + struct.pack("!i", len(body) + 4) + body)
            column = []
            # ReadyForQuery, ErrorResponse and DataRow of PostgreSQL's protocol 3.0.
            while kind != b"Z":
                kind, size = struct.unpack("!ci", read(5))
                body = read(size - 4)
                if kind == b"E":
                    raise OSError(body.replace(b"\0", b" ").decode())
                if kind == b"D":
                    column.append(body[6:][: int.from_bytes(body[2:6], "big")].decode())
            return column

        exchange(b"", struct.pack("!hh", 3, 0) + b"user\0app\0\0")
        yield lambda sql: exchange(b"Q", sql.encode() + b"\0")


def query(sql):
    try:
        with session() as run:
            return run(sql)
    except OSError as error:
        raise CommandFailed(f"{sql}: {error}") from error


def write_rows(ended):
    """Insert numbers into the table ledger over one connection, and a new one after an error. Returns those committed, and the longest pause."""
    numbers, committed, moments = map(str, itertools.count()), set(), [time.monotonic()]
    while not ended.wait(INTERVAL):
        with contextlib.suppress(OSError), session() as run:
            for number in numbers:
                run(f"INSERT INTO ledger VALUES ({number})")
                committed.add(number)
                moments.append(time.monotonic())
                if ended.wait(INTERVAL):
                    break
    return committed, max(later - earlier for earlier, later in itertools.pairwise([*moments, time.monotonic()]))


def watch_instances(ended):
    """The nodes with a ready instance, after each change. A pod that is being deleted is not ready."""
    history, pods, version, last = [], {}, None, False

    def note():
        staying = [pod for pod in pods.values() if "deletionTimestamp" not in pod["metadata"]]
        ready = sorted(pod["spec"]["nodeName"] for pod in staying if client.ready_condition(pod).get("status") == "True")
        if history[-1:] != [ready]:
            history.append(ready)

    while not last:
        last = ended.is_set()
        try:
            if version is None:
                listed = json.loads(CP1.run(*client.KUBECTL, "get", f"--raw={INSTANCES}"))
                pods, version = {pod["metadata"]["uid"]: pod for pod in listed["items"]}, listed["metadata"]["resourceVersion"]
                note()
            events = CP1.run(*client.KUBECTL, "get", f"--raw={INSTANCES}&watch=1&resourceVersion={version}&timeoutSeconds={1 if last else 5}")
        except CommandFailed:
            # An upgrade restarts the only API server.
            if last:
                raise
            time.sleep(1)
            continue
        for event in map(json.loads, events.splitlines()):
            if event["type"] == "ERROR":
                version = None
                break
            metadata = event["object"]["metadata"]
            pods[metadata["uid"]], version = event["object"], metadata["resourceVersion"]
            if event["type"] == "DELETED":
                del pods[metadata["uid"]]
            note()
    return history
