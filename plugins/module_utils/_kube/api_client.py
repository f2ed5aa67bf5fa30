# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to an API server without kubectl. `Client` repeats them as api_retries says; `single_attempts` and `get_once` do not."""

from __future__ import annotations

import contextlib
import functools
import ssl
import threading
import time
from typing import Callable, Iterator, Mapping, Optional

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, Answer, NamedConnection, connection_to, send
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import AWAY, BUSY, NO_ANSWER, STARTING, Retries, cause_of

Transport = Callable[[str, str, Optional[str], Mapping[str, str]], Answer]
"""Sends method, path, body and headers."""


class Client:
    """Keeps a connection for each thread: a kubectl for each of thousands of requests would take minutes."""

    def __init__(self, address: str, port: int, context: ssl.SSLContext, timeout: float, sleep: Callable[[float], None] | None = None) -> None:
        self._connect = functools.partial(connection_to, address, port, context, timeout)
        self._sleep, self._own = sleep or time.sleep, threading.local()
        self._lasting: set[str] = set()

    def ask(
        self, deadline: Deadline, method: str, path: str, body: str | None = None, headers: Mapping[str, str] | None = None, admission: float = 0
    ) -> tuple[Answer, str | None]:
        """Return the last answer, which may be NO_ANSWER, and the cause that has not passed. `admission`: the seconds for which a webhook may fail."""
        if not hasattr(self._own, "connection"):
            self._own.connection = self._connect()
        retries = Retries(deadline, self._sleep, admission)
        while True:
            try:
                answer = send(self._own.connection, method, path, body, headers)
            except FAILURES as error:
                answer = Answer(NO_ANSWER, str(error))
                self._own.connection.close()
            cause = cause_of(method, path, answer)
            # A path that stays refused, as that of a broken API extension, is waited for once.
            if (path in self._lasting and cause != AWAY) or not retries.again(cause):
                break
        (self._lasting.add if cause in (BUSY, STARTING) else self._lasting.discard)(path)
        return answer, cause


@contextlib.contextmanager
def single_attempts(address: str, port: int, context: ssl.SSLContext, timeout: float, server_name: str = "") -> Iterator[Transport]:
    """One connection for a probe or a measurement, to which a failure is a result. A request raises one of FAILURES."""
    with contextlib.closing(NamedConnection(address, port, context, timeout, server_name or address)) as connection:
        yield functools.partial(send, connection)


def get_once(address: str, port: int, path: str, context: ssl.SSLContext, timeout: float) -> Answer:
    """The same for one read."""
    with single_attempts(address, port, context, timeout) as transport:
        return transport("GET", path, None, {})
