# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Direct HTTP and TLS connections from a target. They use no proxy of the environment, follow no redirect, and always have a timeout."""

from __future__ import annotations

import contextlib
import http.client
import json
import re
import socket
import ssl
import zlib
from pathlib import Path
from typing import Any, Iterator, Mapping, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory_files import in_memory

# What a request raises when it gets no complete answer.
FAILURES = (OSError, http.client.HTTPException)
# Those of Ansible's open_url, which also decompresses the answer.
DOWNLOAD_FAILURES = (*FAILURES, EOFError, zlib.error)
# How Python words a connection that the server has accepted and closed again.
_CUT = re.compile(r"Connection reset|Broken pipe|EOF|closed connection|connection has been closed|IncompleteRead")
# Lets an intermediate CA be trusted without its root. The module ssl has a name for it from Python 3.10 on.
PARTIAL_CHAIN = 0x80000


class Answer(NamedTuple):
    """The response to a request."""

    status: int
    text: str

    @property
    def content(self) -> dict[str, Any]:
        """Its JSON object; any other text as the `message` of one."""
        with contextlib.suppress(ValueError):
            if isinstance(found := json.loads(self.text), dict):
                return found
        return {"message": self.text}

    @property
    def message(self) -> str:
        """The server's words in an error."""
        return str(self.content.get("message", self.text)).strip()


def was_cut(error: Exception) -> bool:
    """Tell whether a server that listens has closed the connection without a whole answer. By the words, which the errors of our clients repeat."""
    return bool(_CUT.search(str(error)))


def _trusting(file: str | None = None, pem: str | None = None) -> ssl.SSLContext:
    # Not create_default_context: its strict X.509 rules refuse CAs made by other tools.
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.verify_flags |= PARTIAL_CHAIN
    context.load_verify_locations(cafile=file, cadata=pem)
    return context


def client_context(ca: Path, certificate: Path | None = None, key: Path | None = None) -> ssl.SSLContext:
    """Trust one CA alone."""
    context = _trusting(file=str(ca))
    if certificate and certificate.exists():
        context.load_cert_chain(str(certificate), str(key) if key else None)
    return context


def chain_context(authority: str, check_name: bool = False) -> ssl.SSLContext:
    """Verify by one CA, given as PEM, and by default accept any name; raise ssl.SSLError or ValueError if that is no certificate."""
    context = _trusting(pem=authority)
    context.check_hostname = check_name
    return context


def system_context(authority: str = "") -> ssl.SSLContext:
    """Trust the CAs of this machine, and one more that is given as PEM."""
    context = ssl.create_default_context()
    if authority:
        context.load_verify_locations(cadata=authority)
    return context


def server_context(certificate: str) -> ssl.SSLContext:
    """Serve with a certificate and its key, given as PEM."""
    return present(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), certificate)


def present(context: ssl.SSLContext, pair: str) -> ssl.SSLContext:
    """Let a context present a certificate and its key, given as PEM."""
    # ssl reads them from a file alone.
    with in_memory(pair) as path:
        context.load_cert_chain(path, password="")
    return context


def unverified(context: ssl.SSLContext | None = None) -> ssl.SSLContext:
    """Turn off verification of the server, in a new context or in one that has a client certificate."""
    context = context or ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    return context


@contextlib.contextmanager
def tls_socket(address: str, port: int, context: ssl.SSLContext, timeout: float, server_name: str | None = None) -> Iterator[ssl.SSLSocket]:
    """Connect and complete the handshake, for a caller that needs the server's certificate."""
    with socket.create_connection((address, port), timeout) as plain, context.wrap_socket(plain, server_hostname=server_name) as secured:
        yield secured


def connection_to(address: str, port: int, context: ssl.SSLContext | None, timeout: float) -> http.client.HTTPConnection:
    """Return a connection for several requests, plain HTTP without a context. A request opens it, also after it was closed."""
    if context is None:
        return http.client.HTTPConnection(address, port, timeout=timeout)
    return http.client.HTTPSConnection(address, port, timeout=timeout, context=context)


class NamedConnection(http.client.HTTPConnection):
    """A TLS connection to an address, on which the server is verified for a given name."""

    def __init__(self, address: str, port: int, context: ssl.SSLContext, timeout: float, server_name: str) -> None:
        super().__init__(address, port, timeout)
        self._tls, self._server_name = context, server_name

    def connect(self) -> None:
        super().connect()
        self.sock = self._tls.wrap_socket(self.sock, server_hostname=self._server_name)


def send(connection: http.client.HTTPConnection, method: str, path: str, json_body: str | None = None, headers: Mapping[str, str] | None = None) -> Answer:
    """Send a request and read the whole response, whatever its status; raise one of FAILURES."""
    connection.request(method, path, json_body, {**({} if json_body is None else {"Content-Type": "application/json"}), **(headers or {})})
    response = connection.getresponse()
    return Answer(response.status, response.read().decode("utf-8", "replace"))


def request(address: str, port: int, path: str, context: ssl.SSLContext | None, timeout: float) -> Answer:
    """Send one GET on a connection of its own; raise one of FAILURES."""
    with contextlib.closing(connection_to(address, port, context, timeout)) as connection:
        return send(connection, "GET", path)


def answers(place: tuple[str | None, int], timeout: float) -> bool:
    """Tell whether somebody is there; whoever refuses a connection is."""
    try:
        with socket.create_connection(place, timeout):
            return True
    except ConnectionRefusedError:
        return True
    except OSError:
        return False
