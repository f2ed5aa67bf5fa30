# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a node starts pods. Its old containers outlive a kubelet or a runtime that cannot, and the node stays Ready."""

from __future__ import annotations

import hashlib
import time
from typing import Callable, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import last_events
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import Place, create

PAUSE = 0.5
# Seconds after which the kubelet ends a pod that a killed run has left.
LIFETIME = 600
# The kubelet tries again every 10 to 15 seconds. Once or twice may be the fault of a pod network that is starting.
FAILED_TOO_OFTEN = 3
PRESSURES = ("MemoryPressure", "DiskPressure", "PIDPressure")


def place_for(node: str, namespace: str, labels: Mapping[str, str]) -> Place:
    """The same in each run, so that the next one removes what a killed one has left."""
    return Place(namespace, f"quorum-trial-{hashlib.sha256(node.encode()).hexdigest()[:10]}", False, labels)


def _pod(place: Place, node: str, image: str) -> KubernetesObject:
    """Without requests or a priority, it takes no other pod's room."""
    container = {"name": "pause", "image": image, "imagePullPolicy": "IfNotPresent"}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": place.metadata(place.name),
        "spec": {
            "nodeName": node,
            "tolerations": [{"operator": "Exists"}],
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "restartPolicy": "Never",
            "terminationGracePeriodSeconds": 0,
            "activeDeadlineSeconds": LIFETIME,
            "securityContext": {"runAsNonRoot": True, "runAsUser": 65534, "runAsGroup": 65534, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [{**container, "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}}}],
        },
    }


def _why_unwell(kubectl: Kubectl, node: str) -> str:
    found = kubectl.at_least(10).objects("get", "node", node, "--ignore-not-found")
    if not found:
        return "it is not registered"
    if condition(found[0], "Ready").get("status") != "True":
        return f"it is not Ready: {condition(found[0], 'Ready').get('message', 'it has not reported')}"
    return "".join([f"it reports {name}" for name in PRESSURES if condition(found[0], name).get("status") == "True"][:1])


def _state(pod: KubernetesObject) -> str:
    status = pod.get("status", {})
    states = [state for container in status.get("containerStatuses", []) for state in container["state"].values()]
    said = [one[field] for one in (status, *states) for field in ("reason", "message") if one.get(field)]
    return ": ".join([f"a test pod is {status.get('phase', 'Pending')}", *said])


def _watch(kubectl: Kubectl, place: Place, node: str, sleep: Callable[[float], None]) -> str:
    for _attempt in attempts(kubectl.deadline, PAUSE, sleep):
        pods = kubectl.at_least(10).objects("get", "pods", *place.selection)
        if not pods:
            return "a test pod was deleted before it ran"
        phase = pods[0].get("status", {}).get("phase")
        if phase == "Running":
            # The node's status may follow some seconds after the pod's.
            problem = _why_unwell(kubectl, node)
            if not problem.startswith("it is not Ready"):
                return problem
            continue
        about = f"--field-selector=type=Warning,involvedObject.uid={pods[0]['metadata']['uid']}"
        events = kubectl.at_least(10).objects("get", "events", f"--namespace={place.namespace}", about)
        problem = "; ".join([_state(pods[0]), *last_events(events, place.name)[-1:]])
        sandboxes = sum(event.get("count") or 1 for event in events if event.get("reason") == "FailedCreatePodSandBox")
        if phase in ("Failed", "Succeeded") or sandboxes >= FAILED_TOO_OFTEN:
            break
    return problem


def why_no_pods(kubectl: Kubectl, place: Place, node: str, image: str, waits_for_node: bool, sleep: Callable[[float], None] = time.sleep) -> str:
    """Start a pod on a node and delete it; return why it did not run, or nothing. Raises NotAdmitted and KubectlError."""
    if not waits_for_node and (problem := _why_unwell(kubectl, node)):
        return problem
    delete = ("delete", "pod", place.name, f"--namespace={place.namespace}", "--ignore-not-found", "--wait=false")
    kubectl(*delete)
    create(kubectl, [_pod(place, node, image)])
    try:
        return _watch(kubectl, place, node, sleep)
    finally:
        kubectl.at_least(10)(*delete)
