# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The taint that tells Kubernetes that a node's machine is off, so that it deletes the pods and detaches the volumes without the kubelet."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import tolerates
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import ANSWER, Kubectl, KubectlError, condition

KEY = "node.kubernetes.io/out-of-service"
# Kubernetes reads only the key. The value tells this taint from that of the owner or an operator.
TAINT = {"key": KEY, "value": "quorum.kubeadm", "effect": "NoExecute"}
PAUSE = 1.0


def is_ours(taint: Mapping[str, Any]) -> bool:
    return all(taint.get(field) == value for field, value in TAINT.items())


def is_tainted(taints: Sequence[Mapping[str, Any]]) -> bool:
    """By anybody. With another effect, no pod is evicted."""
    return any((taint["key"], taint["effect"]) == (KEY, TAINT["effect"]) for taint in taints)


def set_taint(kubectl: Kubectl, name: str, present: bool, check_mode: bool = False) -> bool:
    """Return whether the Node changes."""
    problem = ""
    for _attempt in attempts(kubectl.deadline, PAUSE):
        [node] = kubectl.at_least(ANSWER).objects("get", "node", name)
        taints = node["spec"].get("taints", [])
        if is_tainted(taints) if present else not any(map(is_ours, taints)):
            return False
        # Ready=False is the report of a kubelet too.
        if present and condition(node, "Ready").get("status") != "Unknown":
            problem = "the cluster has not lost contact with its kubelet. Either the machine is not off, or no controller manager runs"
            continue
        wanted = [*taints, TAINT] if present else [taint for taint in taints if not is_ours(taint)]
        # The version keeps the taints that controllers set meanwhile, and spares a node that has just returned.
        patch = {"metadata": {"resourceVersion": node["metadata"]["resourceVersion"]}, "spec": {"taints": wanted}}
        try:
            if not check_mode:
                kubectl.at_least(ANSWER)("patch", "node", name, "--type=merge", f"--patch={json.dumps(patch)}", f"--request-timeout={ANSWER}s")
        except KubectlError as error:
            if "the object has been modified" not in str(error):
                raise
            problem = "something else keeps changing it. Run this again"
        else:
            return True
    raise Refused(f"Node {name} was not changed within {kubectl.deadline.seconds:g} seconds: {problem}")


def _stays(pod: Mapping[str, Any]) -> bool:
    return "deletionTimestamp" not in pod["metadata"] and tolerates(pod["spec"].get("tolerations", []), **TAINT)


def _named(pod: Mapping[str, Any]) -> str:
    return f"pod {pod['metadata']['namespace']}/{pod['metadata']['name']}"


def held(node: Mapping[str, Any], pods: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """What Kubernetes has yet to take off a tainted node."""
    for pod in (pod for pod in pods if not _stays(pod)):
        finalizers = ", ".join(pod["metadata"].get("finalizers", ()))
        yield _named(pod) + (f" (finalizers: {finalizers})" if finalizers else "")
    # The Node does not say whose a volume is.
    if not any({"persistentVolumeClaim", "ephemeral"} & set(volume) for pod in filter(_stays, pods) for volume in pod["spec"].get("volumes", ())):
        yield from (f"volume {volume['name']}" for volume in node["status"].get("volumesAttached", ()))


def _hasten(kubectl: Kubectl, pods: Sequence[Mapping[str, Any]]) -> None:
    """A StatefulSet waits until its evicted pod is gone. The garbage collector looks only every 20 seconds, and makes up for a failure here."""
    for metadata in (pod["metadata"] for pod in pods if pod["metadata"].get("deletionGracePeriodSeconds")):
        if kubectl.deadline.left and any(owner["kind"] == "StatefulSet" for owner in metadata.get("ownerReferences", ())):
            # Its successor has the same name.
            options = {"apiVersion": "v1", "kind": "DeleteOptions", "gracePeriodSeconds": 0, "preconditions": {"uid": metadata["uid"]}}
            path = f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}"
            kubectl.attempt("delete", "--raw", path, "-f", "-", stdin=json.dumps(options), seconds=ANSWER)


def wait_until_free(kubectl: Kubectl, name: str) -> list[str]:
    """Return the pods that tolerate the taint, other than those which belong to the node."""
    pods: list[dict[str, Any]] = []

    def look() -> list[str]:
        pods[:] = kubectl.pages("/api/v1/pods", f"spec.nodeName={name}")
        [node] = kubectl.at_least(ANSWER).objects("get", "node", name)
        if is_tainted(node["spec"].get("taints", [])) and condition(node, "Ready").get("status") == "Unknown":
            _hasten(kubectl, pods)
        return list(held(node, pods))

    if left := last_problem(look, kubectl.deadline, 2 * PAUSE):
        raise Refused(
            f"Node {name} has the taint {KEY}, and after {kubectl.deadline.seconds:g} seconds still holds {', '.join(left)}. "
            "Keep the machine off, and see the logs of kube-controller-manager and of the storage driver"
        )
    return [_named(pod) for pod in pods if not any(owner["kind"] in ("DaemonSet", "Node") for owner in pod["metadata"].get("ownerReferences", ()))]
