# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write objects anew as they are, so that the API server encrypts them as it does now.

An API server writes an object that has not changed only where it was stored in another way than it would be now (GuaranteedUpdate in
pkg/storage/etcd3/store.go of k8s.io/apiserver): to repeat this costs etcd nothing.
"""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any, Callable, Collection, Dict, Iterable, Mapping, Optional, Tuple
from urllib.parse import quote, urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, connection_to, send
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import ApiServer

Document = Dict[str, Any]
Ask = Callable[[str, str, Optional[Document]], Tuple[int, Document]]
"""Sends method, path and body, and returns status and answer."""

# An object has up to 1.5 MiB, and a page of them is in memory.
PAGE = 50
ANSWER = 30
PAUSE = 0.5
OK, NOT_FOUND, CONFLICT, GONE = 200, 404, 409, 410
# The API server is restarting or busy, or etcd elects a leader.
PASSING = (429, 500, 502, 503, 504)


class RewriteError(Exception):
    """An object was not written anew; the text says which, and why."""


class NotServed(RewriteError):
    """The cluster has no such resource."""


def asker(server: ApiServer, root: Path, deadline: Deadline, sleep: Callable[[float], None] = time.sleep) -> Ask:
    """Return what asks an API server over one connection, as the administrator; what may pass is tried again until the deadline."""
    connection = connection_to(server.address, server.port, administrators_context(root), ANSWER)

    def ask(method: str, path: str, body: Optional[Document]) -> Tuple[int, Document]:
        for _attempt in attempts(deadline, PAUSE, sleep, margin=PAUSE):
            try:
                status, text = send(connection, method, path, json.dumps(body) if body else None)
                if status not in PASSING:
                    return status, json.loads(text)
                reason = f"{status}: {text[:200]}"
            except (*FAILURES, ValueError) as error:
                reason = str(error)
                # The next request opens another one.
                connection.close()
        raise RewriteError(f"{server.url}{path} had no answer within {deadline.seconds:g} seconds ({reason})")

    return ask


def _expected(answer: Tuple[int, Document], path: str) -> Document:
    status, document = answer
    if status != OK:
        raise (NotServed if status == NOT_FOUND else RewriteError)(f"{path}: {document.get('message') or status}")
    return document


def collection_path(ask: Ask, resource: str) -> str:
    """Return the path of all objects of a resource, ``secrets`` or ``widgets.example.org``, without the resource itself."""
    _name, _dot, group = resource.partition(".")
    if not group:
        return "/api/v1"
    path = f"/apis/{group}"
    return f"/apis/{_expected(ask('GET', path, None), path)['preferredVersion']['groupVersion']}"


def rewrite(ask: Ask, resource: str) -> int:
    """Write all objects of a resource anew, a page at a time, and return how many; those that appear meanwhile are written as they should be already."""
    base, name = collection_path(ask, resource), resource.partition(".")[0]
    count, token = 0, ""
    while True:
        path = f"{base}/{name}?{urlencode({'limit': PAGE, **({'continue': token} if token else {})})}"
        status, page = ask("GET", path, None)
        if status == GONE and page["metadata"].get("continue"):
            # After five minutes etcd forgets the state that the list was of. The answer has a token for the rest of the present one.
            token = page["metadata"]["continue"]
            continue
        _expected((status, page), path)
        for item in page["items"]:
            # A list says once what all its items are.
            _write(ask, f"{base}{_place(item)}/{name}", {"apiVersion": page["apiVersion"], "kind": page["kind"][: -len("List")], **item})
        count += len(page["items"])
        token = page["metadata"].get("continue") or ""
        if not token:
            return count


def rewrite_all(ask: Ask, resources: Iterable[str], retired: Collection[str]) -> Dict[str, int]:
    """Write all objects of some resources anew, and return how many of each; of the retired ones, some may be gone from the cluster."""
    written = {}
    for resource in resources:
        try:
            written[resource] = rewrite(ask, resource)
        except NotServed:
            # The objects of a CustomResourceDefinition go with it.
            if resource not in retired:
                raise
    return written


def _place(item: Mapping[str, Any]) -> str:
    namespace = item["metadata"].get("namespace")
    return f"/namespaces/{namespace}" if namespace else ""


def _write(ask: Ask, path: str, item: Document) -> None:
    """Write one object; somebody else may have changed or deleted it meanwhile."""
    own = f"{path}/{quote(item['metadata']['name'], safe='')}"
    status, answer = ask("PUT", own, item)
    while status == CONFLICT:
        status, answer = ask("GET", own, None)
        if status == OK:
            status, answer = ask("PUT", own, answer)
    if status != NOT_FOUND:
        _expected((status, answer), own)
