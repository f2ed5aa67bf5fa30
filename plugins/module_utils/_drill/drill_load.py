# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Put load on API servers, hold watches on them, and record every connection that ends.

The drill runs this on a node, by itself (see drill_background): it is given its job on standard input, with the modules that it imports.
It writes one JSON list a line. `where` is ENDPOINT, or the name of an API server that is asked directly.

    ["begun", t]                             the objects exist and all watches are open
    ["watch", t, where, why]                 a watch ended; `why` is null if the server ended it in order
    ["list", t, where, why, seconds, broke]  a list ended; `why` is null if it was complete; `broke`: its connection was lost after the request was sent
    ["problem", t, why]                      it could not begin
    ["ended", t]
"""

from __future__ import annotations

import contextlib
import json
import signal
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, NamedConnection, chain_context, send

ENDPOINT = ""
LABEL = "quorum.kubeadm/load"
# An API server ends a list after 60 s itself.
TIMEOUT = 90.0
PAUSE = 1.0
WRITERS = 4


def why(error: BaseException) -> str:
    """A failure in few words."""
    return f"{type(error).__name__}: {error}"[:120]


class Load:
    """The clients of one round."""

    def __init__(self, job: Mapping[str, Any]) -> None:
        self.job = job
        self.stop = threading.Event()
        self._opened = threading.Semaphore(0)
        self._context = chain_context(job["ca_certificate"], check_name=True)
        self._objects = f"/api/v1/namespaces/{job['namespace']}/configmaps"
        self._headers = {"Authorization": f"Bearer {job['token']}", "Content-Type": "application/json"}

    def record(self, what: str, *more: Any) -> None:
        with open(self.job["path"], "a", encoding="utf-8") as file:
            file.write(json.dumps([what, round(time.time(), 3), *more]) + "\n")

    def connection(self, where: str) -> contextlib.closing[NamedConnection]:
        """A new TLS connection, verified for the endpoint's name, which every API server has in its certificate."""
        address = (self.job["address"], self.job["port"]) if where == ENDPOINT else (self.job["api_servers"][where], self.job["api_server_port"])
        return contextlib.closing(NamedConnection(*address, self._context, TIMEOUT, self.job["server_name"]))

    def create(self, numbers: range) -> None:
        """Create the objects that are listed, unless an earlier round has."""
        labels = {**self.job.get("labels", {}), LABEL: "listed"}
        with self.connection(ENDPOINT) as connection:
            last = send(connection, "GET", f"{self._objects}/load-{numbers[-1]}", headers=self._headers)
            for number in numbers if last.status != 200 else ():
                body = {"metadata": {"name": f"load-{number}", "labels": labels}, "data": {"text": "x" * self.job["object_size"]}}
                answer = send(connection, "POST", self._objects, json.dumps(body), self._headers)
                if answer.status not in (201, 409):
                    raise OSError(f"{answer.status} {answer.text[:100]}")

    def watch(self, where: str) -> None:
        """Hold a watch on which nothing happens, and open it again when it ends."""
        while not self.stop.is_set():
            with contextlib.suppress(*FAILURES), self.connection(where) as connection:
                connection.request("GET", f"{self._objects}?watch=true&resourceVersion=0&fieldSelector=metadata.name%3Dnone", headers=self._headers)
                sock, answer = connection.sock, connection.getresponse()
                if answer.status == 200:
                    self._opened.release()
                    sock.settimeout(None)
                    try:
                        answer.read()
                        self.record("watch", where, None)
                    except FAILURES as error:
                        self.record("watch", where, why(error))
            self.stop.wait(PAUSE)

    def list_objects(self, where: str) -> None:
        """List all objects, again and again."""
        while not self.stop.is_set():
            began, sent, failed, broke = time.monotonic(), False, None, False
            try:
                with self.connection(where) as connection:
                    connection.request("GET", f"{self._objects}?labelSelector={LABEL}", headers=self._headers)
                    sent, answer = True, connection.getresponse()
                    while answer.read(1 << 20):
                        pass
                    failed = None if answer.status == 200 else str(answer.status)
            except FAILURES as error:
                failed, broke = why(error), sent and not isinstance(error, socket.timeout)
            self.record("list", where, failed, round(time.monotonic() - began, 3), broke)
            self.stop.wait(PAUSE if failed else 0)

    def run(self) -> None:
        """Prepare, then list until told to stop or the time is over."""
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            signal.signal(number, lambda *_: self.stop.set())
        try:
            with ThreadPoolExecutor(WRITERS) as pool:
                list(pool.map(self.create, (range(first, self.job["objects"], WRITERS) for first in range(WRITERS))))
        except FAILURES as error:
            self.record("problem", f"the objects cannot be created: {why(error)}")
            return
        for where in self.job["watches"]:
            threading.Thread(target=self.watch, args=(where,), daemon=True).start()
            if not self._opened.acquire(timeout=TIMEOUT):  # pylint: disable=consider-using-with
                self.record("problem", f"no watch can be opened on {where or 'the endpoint'}")
                return
        self.record("begun")
        for where in self.job["lists"]:
            threading.Thread(target=self.list_objects, args=(where,), daemon=True).start()
        self.stop.wait(float(self.job["seconds"]))
        self.record("ended")


def main(job: Mapping[str, Any]) -> None:
    """Do the job."""
    Load(job).run()
