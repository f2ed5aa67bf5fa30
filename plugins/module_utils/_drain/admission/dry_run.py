# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask an API server whether it would accept a request. With dryRun=All it runs its whole admission chain, and stores nothing."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from fractions import Fraction
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlencode

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Client, Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import AWAY, NO_ANSWER
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import PAGE, PAGE_ANSWER, RESTART, KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.quantities import quantity

METHODS = {"CREATE": "POST", "UPDATE": "PATCH", "DELETE": "DELETE"}
KUBELET = "system:node:"
METADATA_ONLY = {"Accept": "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1"}
METADATA_LIST = {"Accept": "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}
_QUOTA = re.compile(r"exceeded quota: \S+, requested: (\S+), used: (\S+), limited: (\S+)$")


class Request(NamedTuple):
    """A write, in the terms of admission."""

    operation: str
    api_version: str
    resource: str
    """Such as pods, or pods/eviction."""
    target: KubernetesObject
    user: str = ""
    """Who will make the real request; the administrator by default."""
    body: KubernetesObject | None = None
    """The object of a subresource, or the merge patch of an update."""
    replaces: bool = False
    """Whether an object like this one will be gone by then, and with it its share of a ResourceQuota."""


class Objection(NamedTuple):
    """What the API server says against a request. It is not `certain` if the real request may still succeed."""

    message: str
    certain: bool = True


def controller_user(name: str) -> str:
    """Return the user of one of the controller manager's controllers."""
    return f"system:serviceaccount:kube-system:{name}-controller"


def path_of(api_version: str, resource: str, namespace: str = "", name: str = "") -> str:
    """Return the path of a collection, an object or a subresource."""
    plural, _slash, subresource = resource.partition("/")
    parts = ("/apis" if "/" in api_version else "/api", api_version, namespace and f"namespaces/{namespace}", plural, name, subresource)
    return "/".join(filter(None, parts))


def _quantities(text: str) -> list[Fraction]:
    return [quantity(amount) for amount in re.findall(r"=([\d.]+(?:e-?\d+)?[a-zA-Z]*)", text)]


def _fits_without_the_old_one(message: str) -> bool:
    """Quotas are the last step of admission, so all others have passed."""
    found = _QUOTA.search(message)
    return found is not None and all(max(requested, used) <= limit for requested, used, limit in zip(*map(_quantities, found.groups())))


def objection(request: Request, answer: Answer) -> Objection | None:
    """Judge the answer to a dry run, allowing for what will differ in the real request."""
    if answer.status < 300:
        return None
    message = " ".join(answer.message.split())
    if re.search("denied (the )?request", message):
        # By 429 a webhook asks to try again, as some do while they move a pod's work elsewhere. Strimzi's says so with 500.
        return Objection(message, certain=answer.status != 429 and "will be rolled by the Strimzi" not in message)
    causes = {cause.get("reason") for cause in answer.content.get("details", {}).get("causes", [])}
    # 409 comes from the storage, after admission. Budgets have checks of their own. What is being deleted need not come back.
    if answer.status in (404, 409) or causes & {"DisruptionBudget", "NamespaceTerminating"} or (request.replaces and _fits_without_the_old_one(message)):
        return None
    # An invalid object may be a fault of the imitation.
    return Objection(message, certain=answer.status not in (422, 429) and "does not support dry run" not in message)


class Api:
    """Reads and dry runs. It cannot change anything."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport

    def get(self, path: str, metadata_only: bool = False) -> KubernetesObject | None:
        """Return an object or a list; None if there is none."""
        return self._read(path, METADATA_ONLY if metadata_only else {})

    def _read(self, path: str, headers: Mapping[str, str]) -> KubernetesObject | None:
        answer = self._transport("GET", path, None, headers)
        if answer.status not in (200, 404):
            raise Refused(f"{path} cannot be read: {answer.message}")
        found: KubernetesObject | None = json.loads(answer.text) if answer.status == 200 else None
        return found

    def items(self, path: str) -> list[KubernetesObject]:
        """Return the objects of a list that is short."""
        return (self.get(path) or {}).get("items") or []

    def pages(self, path: str, field_selector: str = "", metadata_only: bool = False, size: int = PAGE) -> Iterator[KubernetesObject]:
        """Yield the objects of a list of any size, with one page in memory. They have no `kind`."""
        query = {"limit": str(size), **({"fieldSelector": field_selector} if field_selector else {})}
        while query.get("continue") != "":
            page = self._read(f"{path}?{urlencode(query)}", METADATA_LIST if metadata_only else {}) or {}
            yield from page.get("items") or []
            query["continue"] = page.get("metadata", {}).get("continue") or ""

    def dry_run(self, request: Request) -> Objection | None:
        """Return what speaks against a request."""
        metadata, is_new = request.target["metadata"], request.operation == "CREATE" and "/" not in request.resource
        path = path_of(request.api_version, request.resource, metadata.get("namespace", ""), "" if is_new else metadata["name"])
        # The options in the body of a deletion would take the place of the query.
        body = None if request.operation == "DELETE" else json.dumps(request.target if is_new else request.body or {})
        headers = {
            **({"Impersonate-User": request.user} if request.user else {}),
            **({"Impersonate-Group": "system:nodes"} if request.user.startswith(KUBELET) else {}),
            **({"Content-Type": "application/merge-patch+json"} if request.operation == "UPDATE" else {}),
        }
        sent = (METHODS[request.operation], f"{path}?dryRun=All", body, headers)
        answer = self._transport(*sent)
        # The API server may have had a connection to a pod of a webhook that has moved.
        return objection(request, self._transport(*sent) if answer.status >= 500 else answer)


def local_transport(root: Path = Path("/")) -> Transport:
    """Ask this control plane's API server as the administrator. A request raises Refused if the server is away for longer than a restart takes."""
    server = read_control_plane(root).api_server
    client = Client(server.address, server.port, administrators_context(root), PAGE_ANSWER)

    def transport(method: str, path: str, body: str | None, headers: Mapping[str, str]) -> Answer:
        answer, cause = client.ask(Deadline(RESTART), method, path, body, headers)
        if cause == AWAY or answer.status == NO_ANSWER:
            raise Refused(f"{server.url} has not answered{f' for {RESTART} seconds' if cause else ''}: {answer.message}")
        return answer

    return transport
