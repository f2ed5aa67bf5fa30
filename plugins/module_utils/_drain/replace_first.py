# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get a pod's replacement before its eviction, without a change to its Deployment that an autoscaler or a GitOps tool would undo.

A pod without the label pod-template-hash is no longer its ReplicaSet's, which creates another. Services still select it.
The old pod waits no longer if its replacement is unschedulable after 12 s, is not created within 30 s, or restarts a second time.
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import cache
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, Request, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.pods import replacement
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import RELEASED, REVISION, controller, identity, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.recovery import UNSCHEDULABLE, Observed, why_unschedulable
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.model import is_steered
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects

WITHOUT = "accept an interruption with `-e cluster_drain_replace_first=false`"
# The share of the timeout for which an old pod may wait, and the seconds in which its ReplicaSet must have created another.
OVERLAP, CREATING = 0.5, 30.0


def _release(pod: KubernetesObject) -> dict[str, Any]:
    owner = controller(pod) or {}
    record = {"name": owner["name"], "uid": owner["uid"], REVISION: pod["metadata"]["labels"][REVISION]}
    return {"labels": {REVISION: None}, "annotations": {RELEASED: json.dumps(record)}}


def _patch(transport: Transport, pod: KubernetesObject, metadata: dict[str, Any], purpose: str) -> None:
    namespace, name, uid = identity(pod)
    body = json.dumps({"metadata": {"uid": uid, **metadata}})
    answer = transport("PATCH", path_of("v1", "pods", namespace, name), body, {"Content-Type": "application/strategic-merge-patch+json"})
    if answer.status not in (200, 404):
        raise Refused(f"{identity(pod)} cannot be {purpose} its ReplicaSet: {answer.message}")


def _requests(api: Api, pod: KubernetesObject) -> list[Request]:
    new = replacement(api, pod)
    return [Request("UPDATE", "v1", "pods", pod, body={"metadata": _release(pod)}), *([new._replace(replaces=False)] if new else [])]


@cache
def _selectors(api: Api, api_version: str, resource: str, namespace: str) -> list[Any]:
    found = (one["spec"].get("selector") for one in api.pages(path_of(api_version, resource, namespace)))
    return [{"matchLabels": one} if one and api_version == "v1" else one for one in found]


@cache
def _policies_use_label(api: Api) -> bool:
    """Those of any namespace can name a pod as a peer."""
    return any(f'"{REVISION}"' in json.dumps(one["spec"]) for one in api.pages(path_of("networking.k8s.io/v1", "networkpolicies")))


def _label_matters(api: Api, pod: KubernetesObject) -> Iterator[bool]:
    """Without its label, the pod may lose its clients or its protection, and another controller may adopt it."""
    namespace, labels = pod["metadata"]["namespace"], pod["metadata"]["labels"]
    rest = {name: value for name, value in labels.items() if name != REVISION}
    for kind in (("v1", "services"), ("policy/v1", "poddisruptionbudgets")):
        yield any(selects(one, labels) != selects(one, rest) for one in _selectors(api, *kind, namespace))
    for kind in (("apps/v1", "replicasets"), ("apps/v1", "daemonsets"), ("v1", "replicationcontrollers")):
        yield any(selects(one, rest) for one in _selectors(api, *kind, namespace))
    yield _policies_use_label(api)


def is_safe(api: Api, pod: KubernetesObject, seen: Observed) -> bool:
    """Tell whether a replacement may come first although the owner has not asked for it. Any doubt counts against it."""
    if is_steered(seen.definition) or seen.unready:
        return False
    try:
        return not any(_label_matters(api, pod)) and not any(map(api.dry_run, _requests(api, pod)))
    except Refused:
        return False


def has_successor(seen: Observed) -> bool:
    """Tell whether the ReplicaSet has created a pod in place of the released one."""
    return any(not released(pod) and not pod["metadata"].get("deletionTimestamp") for pod in seen.pods)


def overlap(timeout: Deadline) -> Deadline:
    """Return the time for which a pod that is released now waits at most."""
    return timeout.anew(timeout.seconds * OVERLAP)


def why_in_vain(seen: Observed, limit: Deadline) -> str:
    """Say why a released pod should wait no longer. It may itself hold what the replacement needs: room, a quota, a lock."""
    waited = limit.seconds - limit.left
    containers = [one for pod in seen.unready for kind in ("initContainerStatuses", "containerStatuses") for one in pod.get("status", {}).get(kind, [])]
    if not has_successor(seen):
        return "was not created" if waited >= CREATING or not limit.left else ""
    if waited >= UNSCHEDULABLE and any(map(why_unschedulable, seen.unready)):
        return "is unschedulable"
    if any(one.get("restartCount", 0) > 1 for one in containers):
        return "keeps crashing"
    return "" if limit.left else f"is not ready after {limit.seconds:g} s"


def check(api: Api, pod: KubernetesObject) -> None:
    """Raise Refused if the API server would not admit the change of the pod, or a second pod beside it."""
    for request in _requests(api, pod):
        said = api.dry_run(request)
        if said and said.certain:
            raise Refused(f"{identity(pod)} cannot get its replacement first. The API server says: {said.message}. Correct that, or {WITHOUT}")


def release(transport: Transport, pod: KubernetesObject) -> None:
    """Take a pod out of its ReplicaSet. One request also records the way back, so a killed run leaves both or neither."""
    _patch(transport, pod, _release(pod), "taken out of")


def put_back(transport: Transport, pod: KubernetesObject) -> None:
    """Undo `release`. The ReplicaSet deletes its surplus pod, an unready one first; if the ReplicaSet is gone, the garbage collector deletes this pod."""
    _patch(transport, pod, {**released(pod), "annotations": {RELEASED: None}}, "returned to")
