# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write objects anew as they are, so that the API server encrypts them as it does now.

An API server writes an object that has not changed only where it was stored in another way than it would be now (GuaranteedUpdate in
pkg/storage/etcd3/store.go of k8s.io/apiserver): to repeat this costs etcd nothing.
"""

from __future__ import annotations

import json
import re
import time
from pathlib import Path
from typing import Any, Callable, Collection, Dict, Iterable, Mapping, Optional, Tuple
from urllib.parse import quote, urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import api_retries
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Client
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer

Document = Dict[str, Any]
Ask = Callable[[str, str, Optional[Document]], Tuple[int, Document]]
"""Sends method, path and body, and returns status and answer."""

# An object has up to 1.5 MiB, and a page of them is in memory.
PAGE = 50
ANSWER = 30
OK, CREATED, NOT_FOUND, CONFLICT, GONE = 200, 201, 404, 409, 410
# Refusals that the next object would get too.
PASSING = (429, 500, 502, 503, 504)
# Seconds for which a webhook may be away, attempts at an object that others keep changing, and refusals after which the rest is not tried.
WEBHOOK_RESTART, WRITES, SHOWN = 30, 100, 10
DEAD_WEBHOOK = "failed calling webhook"


class RewriteError(Exception):
    """An object was not written anew; the text says which, and why."""


class NotServed(RewriteError):
    """The cluster has no such resource."""


def asker(server: ApiServer, root: Path, deadline: Deadline, sleep: Callable[[float], None] = time.sleep) -> Ask:
    """Return what asks an API server over one connection, as the administrator; what may pass is tried again until the deadline."""
    client = Client(server.address, server.port, administrators_context(root), ANSWER, sleep)

    def ask(method: str, path: str, body: Optional[Document]) -> Tuple[int, Document]:
        answer, cause = client.ask(deadline, method, path, json.dumps(body) if body else None, admission=WEBHOOK_RESTART)
        if cause in (api_retries.AWAY, api_retries.BUSY):
            reason = f"{answer.status}: {answer.text[:200]}" if answer.status else answer.text
            raise RewriteError(f"{server.url}{path} had no answer within {deadline.seconds:g} seconds ({reason})")
        try:
            return answer.status, json.loads(answer.text)
        except ValueError:
            # An unknown API group is answered in plain text.
            if answer.status == NOT_FOUND:
                return NOT_FOUND, {"message": "the server could not find the requested resource"}
            raise RewriteError(f"{server.url}{path} answers {answer.status}, and not in JSON") from None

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


def rewrite(ask: Ask, resource: str, dry_run: bool = False) -> int:
    """Write all objects of a resource anew, a page at a time, and return how many; those that appear meanwhile are written as they should be already."""
    base, name = collection_path(ask, resource), resource.partition(".")[0]
    count, token = 0, ""
    refusals = []
    while True:
        path = f"{base}/{name}?{urlencode({'limit': PAGE, **({'continue': token} if token else {})})}"
        status, page = ask("GET", path, None)
        if status == GONE and page["metadata"].get("continue"):
            # After five minutes etcd forgets the state that the list was of. The answer has a token for the rest of the present one.
            token = page["metadata"]["continue"]
            continue
        _expected((status, page), path)
        for item in page["items"]:
            own = f"{base}{_place(item)}/{name}/{quote(item['metadata']['name'], safe='')}"
            # A list says once what all its items are.
            if refusal := _write(ask, own, {"apiVersion": page["apiVersion"], "kind": page["kind"][: -len("List")], **item}, dry_run):
                refusals.append(f"{own}: {refusal[1].get('message') or refusal[0]}")
                if len(refusals) == SHOWN or refusal[0] in PASSING:
                    raise RewriteError(f"{'; '.join(refusals)}; the remaining objects were not tried")
        count += len(page["items"])
        token = page["metadata"].get("continue") or ""
        if not token and refusals:
            raise RewriteError("; ".join(refusals))
        if not token:
            return count


def rewrite_all(ask: Ask, resources: Iterable[str], retired: Collection[str], dry_run: bool = False) -> Dict[str, int]:
    """Write all objects of some resources anew, and return how many of each; of the retired ones, some may be gone from the cluster."""
    written = {}
    for resource in resources:
        try:
            written[resource] = rewrite(ask, resource, dry_run)
        except NotServed:
            # Whether its objects went with their CustomResourceDefinition, only etcd shows: see stored_objects.py.
            if resource not in retired:
                raise
    return written


def _place(item: Mapping[str, Any]) -> str:
    namespace = item["metadata"].get("namespace")
    return f"/namespaces/{namespace}" if namespace else ""


def _write(ask: Ask, path: str, item: Document, dry_run: bool) -> Optional[Tuple[int, Document]]:
    """Write one object, which somebody else may have changed or deleted meanwhile. Return the answer if it is a refusal."""
    for _attempt in range(WRITES):
        status, answer = ask("PUT", f"{path}?dryRun=All" if dry_run else path, item)
        # The second is a webhook with side effects.
        if status in (OK, CREATED) or (dry_run and "does not support dry run" in answer.get("message", "")):
            return None
        if status not in (CONFLICT, NOT_FOUND):
            break
        # Admission answers 404 too, before Kubernetes 1.37 for a missing namespace. A read passes no admission.
        read = ask("GET", path, None)
        if read[0] == NOT_FOUND:
            return None
        if _expected(read, path)["metadata"]["resourceVersion"] == item["metadata"]["resourceVersion"]:
            break
        item = read[1]
    return status, answer


def advice(refusals: str) -> str:
    """Return what to do about the API server's refusals, in sentences that each follow a full stop."""
    namespaces = dict.fromkeys(re.findall(r'namespaces "([^"]+)" not found', refusals))
    said = [f"The namespace {name} was removed without its objects: run `kubectl create namespace {name}`" for name in namespaces]
    if DEAD_WEBHOOK in refusals:
        said.append("Repair that webhook, or delete its configuration if it is a leftover")
    if re.search(r"denied (the )?request", refusals):
        said.append("Let that webhook or policy admit updates that change nothing, for example with the match condition `object != oldObject`")
    return "".join(f". {one}" for one in said)
