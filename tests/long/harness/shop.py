# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An ordinary application without a budget, and a client of it outside the cluster."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from . import client, in_use
from .commands import report
from .machines import CP1
from .waiting import wait_for

PORT = 30080
URL = f"http://{CP1.address}:{PORT}/hostname"
INTERVAL, TIMEOUT = 0.1, 2


def request():
    """When the answer came, or None. The connection is new, and nothing is repeated."""
    with contextlib.suppress(OSError, http.client.HTTPException), contextlib.closing(http.client.HTTPConnection(CP1.address, PORT, TIMEOUT)) as connection:
        connection.request("GET", "/hostname")
        if connection.getresponse().read().startswith(b"shop-"):
            return time.time()
    return None


def nodes():
    return sorted(pod["spec"].get("nodeName", "") for pod in client.get("pods", "--selector=app=shop")["items"])


def unanswered():
    """What an outage leaves in conntrack for two minutes. A connection that reuses such a source port goes to the old pod's address, or nowhere."""
    return [line for line in CP1.run("cat", "/proc/net/nf_conntrack").splitlines() if f" dport={PORT} [UNREPLIED]" in line]


@contextlib.contextmanager
def deployed(replicas=2):
    """With all pods on w1."""
    wait_for("the end of an earlier shop", lambda: not nodes(), seconds=90)
    with in_use.applied(in_use.case("shop.yaml").replace("replicas: 2", f"replicas: {replicas}")):
        client.kubectl("rollout", "status", "deployment/shop", "--timeout=100s", "--request-timeout=0")
        assert nodes() == ["w1"] * replicas
        wait_for("the shop's Service", request, seconds=30)
        wait_for("the connections of an earlier outage to expire", unanswered, accept=lambda left: not left, seconds=130, pause=2)
        yield


class Customer:
    """After the block it has the numbers of `requests` and of those that `failed`, and as `outage` the longest time without an answer."""

    def __enter__(self):
        self._sent, self._ended, self._threads = [], threading.Event(), ThreadPoolExecutor(max_workers=50)
        self._sender = self._threads.submit(self._send)
        return self

    def _send(self):
        while True:
            self._sent.append((time.time(), self._threads.submit(request)))
            if self._ended.wait(INTERVAL):
                return

    def __exit__(self, *_error):
        self._ended.set()
        self._sender.result()
        self._threads.shutdown()
        failed = [time.strftime("%T", time.localtime(sent)) for sent, answer in self._sent if not answer.result()]
        moments = sorted([self._sent[0][0], self._sent[-1][0], *filter(None, (answer.result() for _, answer in self._sent))])
        self.requests, self.failed = len(self._sent), len(failed)
        self.outage = max((later - earlier for earlier, later in itertools.pairwise(moments)), default=0)
        when = f", from {failed[0]} to {failed[-1]}" if failed else ""
        report(f"shop: {self.failed} of {self.requests} requests failed{when}; at most {self.outage:.1f} s without an answer")
