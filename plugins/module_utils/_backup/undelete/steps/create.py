# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write the objects of an undelete into the cluster, stage by stage."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Sequence
from functools import cache
from typing import Any, Literal, TypedDict
from urllib.parse import quote

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.undelete.selection import UNFINISHED, unpack
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import Answer
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused, failing
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.module_steps import ModuleStep
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, local_transport, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

# While an object has this field manager, it lacks its owners and its former managers.
MANAGER = "quorum-undelete"
MERGE = {"Content-Type": "application/merge-patch+json"}
# Seconds for which a stage waits for what it needs: a definition, a service account, a webhook whose pods are starting.
PATIENCE, PAUSE = 60.0, 0.3
_PASSING = re.compile(r"service ?account .* not found|status unknown for quota|failed calling webhook|conversion webhook")


class Write(TypedDict):
    title: str
    action: Literal["create", "overwrite", "replace", "patch", "finish"]
    """`overwrite` also replaces what a controller has created meanwhile. `finish` completes the work of an earlier run."""
    collection: str
    name: str
    body: KubernetesObject
    owners: list[dict[str, Any]]
    managers: list[dict[str, Any]]
    stage: int
    is_needed: bool
    """Whether workloads must not start without it."""


def may_pass(answer: Answer) -> bool:
    is_unserved = answer.status == 404 and "namespaces" not in answer.message
    return is_unserved or bool(_PASSING.search(answer.message)) or (answer.status in (429, 500, 502, 503, 504) and "denied" not in answer.message)


class Writer:
    def __init__(self, transport: Transport, sleep: Callable[[float], None] | None = None) -> None:
        self._transport, self._sleep, self._api = transport, sleep, Api(transport)
        self._discovery = cache(self._api.get)
        self._has_stopped = False
        self.done: list[Write] = []
        self.failures: list[str] = []
        self.notes: list[str] = []

    def _patch(self, write: Write, patch: KubernetesObject) -> Answer:
        return self._transport("PATCH", f"{write['collection']}/{quote(write['name'])}?fieldManager=quorum.kubeadm", json.dumps(patch), MERGE)

    def _send(self, write: Write) -> Answer:
        action, body = write["action"], json.dumps(write["body"])
        if action == "finish":
            return Answer(200, "")
        if action == "patch":
            return self._patch(write, write["body"])
        if action != "replace":
            answer = self._transport("POST", f"{write['collection']}?fieldManager={MANAGER}", body, {})
            if answer.status != 409 or action == "create":
                return answer
        return self._transport("PUT", f"{write['collection']}/{quote(write['name'])}?fieldManager={MANAGER}", body, {})

    def _stage(self, writes: Sequence[Write]) -> list[Write]:
        """Return those that have failed."""
        waiting, failed, deadline = list(writes), [], Deadline(PATIENCE)
        for _attempt in attempts(deadline, PAUSE, self._sleep):
            later, is_last = [], not deadline.left
            for write in waiting:
                answer = self._send(write)
                if answer.status < 300:
                    self.done.append(write)
                    deadline.renew()
                elif answer.status == 409 and write["action"] == "create":
                    self.notes.append(f"{write['title']} was created by something else meanwhile, and stays as that made it")
                elif may_pass(answer) and not is_last:
                    later.append((write, answer))
                else:
                    failed.append((write, answer))
            waiting = [write for write, _answer in later]
            if not waiting:
                break
        self.failures += [f"{write['title']}: {_without_values(write, answer)}" for write, answer in (*failed, *later)]
        return [write for write, _answer in (*failed, *later)]

    def _owners(self, write: Write) -> Iterable[dict[str, Any] | None]:
        """Yield each reference with the owner's present UID; None for an owner that is gone."""
        for owner in write["owners"]:
            kinds = (self._discovery(path_of(owner["apiVersion"], "")) or {}).get("resources", [])
            kind = next((one for one in kinds if one["kind"] == owner["kind"] and "/" not in one["name"]), None)
            namespace = write["body"]["metadata"].get("namespace", "") if kind and kind["namespaced"] else ""
            found = kind and self._api.get(path_of(owner["apiVersion"], kind["name"], namespace, quote(owner["name"])), metadata_only=True)
            yield {**owner, "uid": found["metadata"]["uid"]} if found and "deletionTimestamp" not in found["metadata"] else None

    def _finish(self, write: Write, is_complete: bool) -> None:
        """Owners come last: the garbage collector would delete an object whose owner has another UID, and an operator must find its objects."""
        owners, is_marked = list(self._owners(write)), UNFINISHED in write["body"]["metadata"].get("annotations", {})
        if (None in owners and not is_complete) or (is_marked and self._has_stopped):
            return
        if None in owners:
            gone = (f"{one['kind']} {one['name']}" for one, found in zip(write["owners"], owners) if not found)
            self.notes.append(f"{write['title']} is no longer owned by {', '.join(gone)}, which is gone")
        changes = {
            **({"ownerReferences": [one for one in owners if one]} if any(owners) else {}),
            **({"annotations": {UNFINISHED: None}} if is_marked else {}),
        }
        # With the former managers, the next server-side apply has no conflict. An empty list would change nothing.
        for metadata in (*filter(None, [changes]), {"managedFields": write["managers"] or [{}]}):
            answer = self._patch(write, {"metadata": metadata})
            if answer.status not in (200, 404):
                self.failures.append(f"{write['title']} exists, but lacks its owners or field managers: {_without_values(write, answer)}")
                return

    def write(self, writes: Sequence[Write]) -> None:
        for stage in sorted({write["stage"] for write in writes}):
            if any(write["is_needed"] for write in self._stage([one for one in writes if one["stage"] == stage])):
                self._has_stopped = True
                if left := sum(one["stage"] > stage for one in writes):
                    self.failures.append(f"{left} further objects were not tried, since workloads must not start without that")
                break
        is_complete = not self.failures
        for write in reversed(self.done):
            if write["action"] != "patch":
                self._finish(write, is_complete)


def _without_values(write: Write, answer: Answer) -> str:
    """Validation and admission may quote what they refuse."""
    if write["body"].get("kind") != "Secret":
        return answer.message[:400]
    fields = ", ".join(one.get("field", "") for one in answer.content.get("details", {}).get("causes", []))
    return f"the API server refuses it with status {answer.status}{f' for {fields}' if fields else ''}; its message may quote the Secret, and is not shown"


def main(module: AnsibleModule) -> None:
    with failing(module):
        writer = Writer(local_transport())
        try:
            writer.write(unpack(module.params["writes"]))
        except Refused as error:
            writer.failures.append(str(error))
    module.exit_json(changed=bool(writer.done), written=len(writer.done), failures=writer.failures, notes=writer.notes)


STEP = ModuleStep(main, {"writes": {"type": "str", "required": True}}, True)
