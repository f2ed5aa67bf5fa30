# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Send requests to one API server as a client with a credential does."""

from __future__ import annotations

import json
import ssl
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, chain_context, present
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import single_attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer

TIMEOUT = 10.0
# In place of an HTTP status.
NO_ANSWER, NOT_VERIFIED = 0, 1


class Credential(TypedDict):
    """What a client connects with."""

    ca: str
    server_name: str
    """The name or address for which it verifies the server."""
    pair: str
    """Its certificate and key, or empty."""
    token: str
    expires: float
    file: str
    """Where a pod has the token, or empty."""


class Request(NamedTuple):
    """A request to the Kubernetes API."""

    path: str
    method: str = "GET"
    body: Mapping[str, Any] | None = None


class Reply(NamedTuple):
    """An HTTP status with the object of the response. An error has a `message`."""

    status: int
    content: Mapping[str, Any]

    @property
    def succeeded(self) -> bool:
        """Whether the request has."""
        return 200 <= self.status < 300

    @property
    def is_passing(self) -> bool:
        """Whether load or a restart can explain it."""
        return self.status in (NO_ANSWER, 409, 429) or self.status >= 500

    def __str__(self) -> str:
        message = " ".join(str(self.content.get("message", "")).split())[:200]
        return message if self.status in (NO_ANSWER, NOT_VERIFIED) else f"{self.status} {message}".strip()


def _replies(server: ApiServer, credential: Credential, requests: tuple[Request, ...]) -> Iterator[Reply]:
    context = chain_context(credential["ca"], check_name=True)
    # As in Go, only the alternative names count.
    context.hostname_checks_common_name = False
    if credential["pair"]:
        present(context, credential["pair"])
    bearer = {"Authorization": f"Bearer {credential['token']}"} if credential["token"] else {}
    with single_attempts(server.address, server.port, context, TIMEOUT, credential["server_name"]) as transport:
        for path, method, body in requests:
            patch = {"Content-Type": "application/merge-patch+json"} if method == "PATCH" else {}
            answer = transport(method, path, None if body is None else json.dumps(body), {**bearer, **patch})
            yield Reply(answer.status, answer.content)


def ask(server: ApiServer, credential: Credential, *requests: Request) -> list[Reply]:
    """Return a reply for each request, once and over one verified connection. The caller decides what to repeat."""
    replies: list[Reply] = []
    try:
        replies.extend(_replies(server, credential, requests))
    except ssl.SSLCertVerificationError as error:
        failure = Reply(NOT_VERIFIED, {"message": f"the server's certificate is not valid for {credential['server_name']}: {error.verify_message}"})
    except (*FAILURES, ValueError) as error:
        failure = Reply(NO_ANSWER, {"message": f"no answer: {error}"})
    else:
        return replies
    return replies + [failure] * (len(requests) - len(replies))
