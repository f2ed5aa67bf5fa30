# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lock in etcd, by which control planes take turns. The role etcd_snapshots installs this file beside its program, so it imports no other."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import ssl
import sys
import threading
import urllib.request
from typing import Any, Callable, Iterator

LOCK = "quorum.kubeadm/snapshot"
# Seconds after which a lock is free whose holder was killed, and for how long a turn is waited for.
HELD, PATIENCE = 60, 1200
# Seconds for what etcd answers at once.
ANSWER = 5
UNANSWERED = (OSError, ValueError, http.client.HTTPException)

Ask = Callable[[str, "dict[str, Any]", float], Any]


def asker(context: ssl.SSLContext, endpoint: str) -> Ask:
    """Return what asks etcd's JSON gateway: a path, what is posted, and for how many seconds the answer is waited for."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))

    def ask(path: str, body: dict[str, Any], seconds: float) -> Any:
        request = urllib.request.Request(endpoint + path, json.dumps(body).encode(), {"Content-Type": "application/json"})
        with opener.open(request, timeout=seconds) as answer:
            return json.load(answer)

    return ask


def _renew(ask: Ask, lease: str, done: threading.Event) -> None:
    while not done.wait(HELD / 4):
        with contextlib.suppress(*UNANSWERED):
            ask("/v3/lease/keepalive", {"ID": lease}, ANSWER)


@contextlib.contextmanager
def turn(ask: Ask, lock: str = LOCK, patience: float = PATIENCE) -> Iterator[bool]:
    """Wait until no other control plane has the lock; yield whether etcd could say so."""
    lease = None
    try:
        granted = ask("/v3/lease/grant", {"TTL": HELD}, ANSWER)
        lease = granted["ID"]
    except UNANSWERED as error:
        sys.stdout.write(f"etcd gives no lock ({error}): it has no majority, so nobody waits for it\n")
    if lease is None:
        yield False
        return
    # Every snapshot has the lock in it that it was taken under. A cluster that is restored from it has another id, and waits for nobody of the past.
    name = base64.b64encode(f"{lock}/{granted['header']['cluster_id']}".encode()).decode()
    done = threading.Event()
    threading.Thread(target=_renew, args=(ask, lease, done), daemon=True).start()
    try:
        ask("/v3/lock/lock", {"name": name, "lease": lease}, patience)
        yield True
    finally:
        done.set()
        try:
            ask("/v3/lease/revoke", {"ID": lease}, ANSWER)
        # The snapshot is complete all the same. A large one has just kept etcd's disk busy.
        except UNANSWERED as error:
            sys.stdout.write(f"etcd has not confirmed that the lock is free ({error}): it is after {HELD} seconds at the latest\n")
