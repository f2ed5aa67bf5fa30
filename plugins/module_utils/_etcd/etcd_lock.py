# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A lock in etcd, by which control planes take turns."""

from __future__ import annotations

import base64
import contextlib
import ssl
import sys
import threading
from typing import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_gateway import Ask, EtcdError, asker_with

LOCK = "quorum.kubeadm/snapshot"
# Seconds after which a lock is free whose holder was killed, and for how long a turn is waited for.
HELD, PATIENCE = 60, 1200
# Seconds for what etcd answers at once.
ANSWER = 5


def _renew(ask: Ask, url: str, lease: str, done: threading.Event) -> None:
    while not done.wait(HELD / 4):
        with contextlib.suppress(EtcdError):
            ask(f"{url}/v3/lease/keepalive", {"ID": lease})


@contextlib.contextmanager
def turn(context: ssl.SSLContext, url: str, lock: str = LOCK, patience: float = PATIENCE) -> Iterator[bool]:
    """Wait until no other control plane has the lock; yield whether etcd could say so."""
    ask, lease = asker_with(context, ANSWER), None
    try:
        granted = ask(f"{url}/v3/lease/grant", {"TTL": HELD})
        lease = granted["ID"]
    except EtcdError as error:
        sys.stdout.write(f"etcd gives no lock ({error}): it has no majority, so nobody waits for it\n")
    if lease is None:
        yield False
        return
    # Every snapshot has the lock in it that it was taken under. A cluster that is restored from it has another id, and waits for nobody of the past.
    name = base64.b64encode(f"{lock}/{granted['header']['cluster_id']}".encode()).decode()
    done = threading.Event()
    threading.Thread(target=_renew, args=(ask, url, lease, done), daemon=True).start()
    try:
        asker_with(context, patience)(f"{url}/v3/lock/lock", {"name": name, "lease": lease})
        yield True
    finally:
        done.set()
        try:
            ask(f"{url}/v3/lease/revoke", {"ID": lease})
        # The snapshot is complete all the same. A large one has just kept etcd's disk busy.
        except EtcdError as error:
            sys.stdout.write(f"etcd has not confirmed that the lock is free ({error}): it is after {HELD} seconds at the latest\n")
