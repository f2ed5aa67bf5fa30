# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clients that read one ConfigMap through the endpoint and write it on condition, and porcupine's verdict on what they saw."""

from __future__ import annotations

import base64
import collections
import contextlib
import functools
import itertools
import json
import os
import random
import threading
import time
import uuid
from http.client import HTTPSConnection
from pathlib import Path
from typing import NamedTuple

import yaml

from .. import client
from ..commands import AS_ROOT, ROOT, command, report
from ..machines import NETWORK
from ..waiting import meanwhile, wait_for
from .connections import ask, tls_context

CLIENTS = 4
INITIAL = "initial"
NEVER = 2**62
# change_endpoint moves from one to the other.
PORTS = (16443, 17443)


class Operation(NamedTuple):
    kind: str
    """A `read`, or the outcome of a write: `written`, `conflict` or `unknown`."""
    began: int
    ended: int
    value: str
    expected: str = ""


def decided(history):
    """The history without unknown outcomes, each of which would double porcupine's search.

    Values are unique, a value is overwritten only by a client that has read it, and the history ends with a read. So such a write has happened exactly if
    its value was read. That may have been at any time after it began, also after the client gave up.
    """
    read = {one.value for one in history if one.kind == "read"}
    happened = [one._replace(kind="written", ended=NEVER) for one in history if one.kind == "unknown" and one.value in read]
    return [one for one in history if one.kind != "unknown"] + happened


@functools.cache
def porcupine():
    cache = os.environ.get("QUORUM_CACHE") or Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache", "quorum.kubeadm")
    # As root, like the bundle, whose cache it uses.
    python = (AS_ROOT, "env", f"HOME={Path.home()}", ROOT / ".venv/bin/python")
    return command(*python, "-m", "lab.auditing.porcupine", f"{cache}/bundle/cache", seconds=900).strip()


def verdict(history):
    return command(porcupine(), stdin=json.dumps([one._asdict() for one in decided(history)])).strip()


def assert_linearizable(history):
    counts = collections.Counter(one.kind for one in history)
    assert min(counts["read"], counts["written"]) >= 10, counts
    assert verdict(history) == "Ok"
    last_write = next(one for one in reversed(history) if one.kind == "written")
    assert verdict([*history[:-1], history[-1]._replace(value=last_write.expected)]) == "Illegal"
    report(f"linearizable, and not with its last write lost: {dict(counts)}")


class Register:
    def __init__(self):
        self.name, self.history, self.writing = f"register-{uuid.uuid4().hex[:8]}", [], threading.Event()
        self.path = f"/api/v1/namespaces/default/configmaps/{self.name}"
        config = yaml.safe_load(client.serving().read("/etc/kubernetes/admin.conf"))
        fields = {**config["clusters"][0]["cluster"], **config["users"][0]["user"]}
        authority, *own = (base64.b64decode(fields[f"{name}-data"]).decode() for name in ("certificate-authority", "client-certificate", "client-key"))
        self.context = tls_context(authority, "".join(own))

    def connections(self):
        return itertools.cycle([HTTPSConnection(f"{NETWORK.addresses}10", port, timeout=3, context=self.context) for port in PORTS])

    def read(self, connection):
        began = time.monotonic_ns()
        status, found = ask(connection, "GET", self.path)
        if status == 200 or (status == 404 and found.get("details", {}).get("name") == self.name):
            self.history.append(Operation("read", began, time.monotonic_ns(), found["data"]["value"] if status == 200 else "deleted"))
        return found if status == 200 else None

    def write(self, connection, found):
        """On condition of the resourceVersion that was read."""
        began, value = time.monotonic_ns(), uuid.uuid4().hex
        status, _ = ask(connection, "PUT", self.path, {**found, "data": {"value": value}})
        self.history.append(Operation({200: "written", 409: "conflict"}.get(status, "unknown"), began, time.monotonic_ns(), value, found["data"]["value"]))

    def use(self, ended):
        connections = self.connections()
        connection = next(connections)
        while not ended.wait(random.uniform(0, 0.6)):
            if not (found := self.read(connection)):
                connection.close()
                connection = next(connections)
            elif not ended.wait(random.uniform(0, 0.2)) and self.writing.is_set():
                self.write(connection, found)
        connection.close()


@contextlib.contextmanager
def recorded(file):
    register = Register()
    client.kubectl("create", "configmap", register.name, f"--from-literal=value={INITIAL}")
    register.writing.set()
    try:
        with contextlib.ExitStack() as clients:
            for _ in range(CLIENTS):
                clients.enter_context(meanwhile(register.use))
            yield register
        connections = register.connections()
        wait_for("the last read", lambda: register.read(next(connections)), seconds=60, pause=0.1)
    finally:
        file.write_text("".join(f"{json.dumps(one)}\n" for one in register.history))
    client.kubectl("delete", "configmap", register.name)
