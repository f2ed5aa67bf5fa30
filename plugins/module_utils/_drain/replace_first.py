# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Get a pod's replacement before its eviction, without a change to its Deployment that an autoscaler or a GitOps tool would undo.

A pod without the label pod-template-hash is no longer its ReplicaSet's, which creates another. Services still select it.
"""

from __future__ import annotations

import json
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._admission.dry_run import Api, Request, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._admission.pods import replacement
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.node_drain import RELEASED, REVISION, controller, identity, released
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject
from ansible_collections.quorum.kubeadm.plugins.module_utils._requests.api_client import Transport

WITHOUT = "accept an interruption with `-e cluster_drain_replace_first=false`"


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


def check(api: Api, pod: KubernetesObject) -> None:
    """Raise Refused if the API server would not admit the change of the pod, or a second pod beside it."""
    new = replacement(api, pod)
    for request in (Request("UPDATE", "v1", "pods", pod, body={"metadata": _release(pod)}), *([new._replace(replaces=False)] if new else [])):
        said = api.dry_run(request)
        if said and said.certain:
            raise Refused(f"{identity(pod)} cannot get its replacement first. The API server says: {said.message}. Correct that, or {WITHOUT}")


def release(transport: Transport, pod: KubernetesObject) -> None:
    """Take a pod out of its ReplicaSet. One request also records the way back, so a killed run leaves both or neither."""
    _patch(transport, pod, _release(pod), "taken out of")


def put_back(transport: Transport, pod: KubernetesObject) -> None:
    """Undo `release`. The ReplicaSet deletes its surplus pod, an unready one first; if the ReplicaSet is gone, the garbage collector deletes this pod."""
    _patch(transport, pod, {**released(pod), "annotations": {RELEASED: None}}, "returned to")
