# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests to etcd's JSON gateway. Each is one attempt: etcd.patiently repeats what is safe to repeat."""

from __future__ import annotations

import contextlib
import http.client
import json
import ssl
from typing import Any, Callable, Iterator, Mapping, Optional
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, connection_to

SCHEME_PORTS = {"http": 80, "https": 443}

Body = Optional[Mapping[str, Any]]
# A URL and what to post (None: get), answered by etcd's JSON.
Ask = Callable[[str, Body], Any]


class EtcdError(RuntimeError):
    """etcd did not answer as it should."""


@contextlib.contextmanager
def connected(url: str, context: ssl.SSLContext | None, timeout: float) -> Iterator[Callable[[str, Body], http.client.HTTPResponse]]:
    """Yield what sends a method and a body to the URL, over one connection. A refusal, or a failure while the response is read, raises EtcdError."""

    def send(method: str, body: Body) -> http.client.HTTPResponse:
        path = parts._replace(scheme="", netloc="").geturl()
        connection.request(method, path, None if body is None else json.dumps(body), {} if body is None else {"Content-Type": "application/json"})
        response = connection.getresponse()
        if not 200 <= response.status < 300:
            raise EtcdError(f"{url} answers {response.status}: {response.read(500).decode('utf-8', 'replace').strip()}")
        return response

    try:
        parts = urlsplit(url)
        if parts.scheme not in SCHEME_PORTS or not parts.hostname:
            raise ValueError("it is not an HTTP or HTTPS URL")
        connection = connection_to(parts.hostname, parts.port or SCHEME_PORTS[parts.scheme], context if parts.scheme == "https" else None, timeout)
        with contextlib.closing(connection):
            yield send
    except (*FAILURES, ValueError) as error:
        raise EtcdError(f"{url}: {error}") from None


def asker_with(context: ssl.SSLContext, timeout: float = 3.0) -> Ask:
    """Return what asks etcd with these certificates."""

    def ask(url: str, body: Body) -> Any:
        with connected(url, context, timeout) as send:
            return json.load(send("GET" if body is None else "POST", body))

    return ask
