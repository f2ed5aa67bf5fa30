# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before a drain, let the nodes to which pods will go pull their images.

A pod does the pull, so that the kubelet uses the pull secrets, credential providers and mirrors that it will use for the replacement. It never runs: the
kubelet pulls first, and then misses the ConfigMap of a variable.
"""

from __future__ import annotations

import hashlib
import json
import re
import time
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import COUNTING, controller, identity, leaves
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import occupies
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.reader import Reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Transport
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject, condition

LABEL = "quorum.kubeadm/image-pull"
WAY_OUT = "`-e ignore_missing_images=yes`"
# Nodes that pull one image. The scheduler prefers those that have it.
PULLERS = 3
# Seconds for which a registry may fail without saying that the image is missing or forbidden. The kubelet tries again after 10 and 30.
PATIENCE, PAUSE = 45.0, 0.3
_FAILING = ("ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "RegistryUnavailable", "SignatureValidationFailed")
_FINAL = re.compile(r"not found|manifest unknown|unauthorized|denied|forbidden|authorization failed|ErrImageNeverPull|InvalidImageName", re.IGNORECASE)


class Pull(NamedTuple):
    """Containers whose images a node has to get."""

    node: str
    pod: KubernetesObject
    containers: list[Mapping[str, Any]]


def full_name(image: str) -> str:
    """Return the name by which a runtime lists an image."""
    name, _at, digest = image.partition("@")
    first, slash, _rest = name.partition("/")
    if not slash or not (set(first) & set(".:") or first == "localhost"):
        name = f"docker.io/{'' if slash else 'library/'}{name}"
    untagged = re.sub(r":[^:/]+$", "", name)
    return f"{untagged}@{digest}" if digest else f"{name}:latest" if name == untagged else name


def _has(node: KubernetesObject, pod: KubernetesObject, container: Mapping[str, Any]) -> bool:
    """A kubelet may ask the registry again for an image that needs a pull secret, also if it has needed one only under another name."""
    if container.get("imagePullPolicy") == "Always" or pod["spec"].get("imagePullSecrets"):
        return False
    names = next((one["names"] for one in node["status"].get("images") or [] if full_name(container["image"]) in (one.get("names") or ())), ())
    # An import adds a name of its own, which has no registry.
    return len({re.sub(r"(:[^:/]+|@.*)$", "", name) for name in names if "/import-" not in f"/{name}"}) == 1


def pulls(pods: Sequence[KubernetesObject], nodes: Mapping[str, KubernetesObject], destinations: Callable[[KubernetesObject], Sequence[str]]) -> list[Pull]:
    """Pods with the same images and credentials share a pull. One that no other node takes returns to its own."""
    found, seen = [], set()
    for pod in pods:
        spec = pod["spec"]
        credentials = (pod["metadata"]["namespace"], spec.get("serviceAccountName"), repr(spec.get("imagePullSecrets")))
        by_node: dict[str, list[Mapping[str, Any]]] = {}
        places = destinations(pod) or [spec["nodeName"]]
        for container in (*spec.get("initContainers", []), *spec["containers"]):
            for node in [name for name in places if not _has(nodes[name], pod, container)][:PULLERS]:
                if (pull := (node, credentials, container["image"], container.get("imagePullPolicy"))) not in seen:
                    seen.add(pull)
                    by_node.setdefault(node, []).append(container)
        found += [Pull(node, pod, containers) for node, containers in by_node.items()]
    return found


def puller(pull: Pull, with_resources: bool) -> KubernetesObject:
    """It has the original's security contexts, for admission. That pod owns it, so it is not left behind."""
    (namespace, owner, uid), spec = identity(pull.pod), pull.pod["spec"]
    name = f"quorum-image-pull-{hashlib.sha256(f'{uid} {pull.node} {time.time()}'.encode()).hexdigest()[:10]}"
    copied = ("image", "imagePullPolicy", "securityContext", *(["resources"] if with_resources else []))
    never = {"command": ["/nonexistent"], "env": [{"name": "NEVER", "valueFrom": {"configMapKeyRef": {"name": name, "key": "never"}}}]}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "name": name,
            "namespace": namespace,
            "labels": {LABEL: "true"},
            "annotations": {LABEL: spec["nodeName"]},
            "ownerReferences": [{"apiVersion": "v1", "kind": "Pod", "name": owner, "uid": uid, "controller": True}],
        },
        "spec": {
            **{field: spec[field] for field in ("serviceAccountName", "imagePullSecrets", "securityContext", "tolerations") if field in spec},
            "nodeName": pull.node,
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "terminationGracePeriodSeconds": 0,
            "containers": [
                {"name": f"pull-{number}", **{key: one[key] for key in copied if key in one}, **never} for number, one in enumerate(pull.containers)
            ],
        },
    }


def missing(pull: Pull, seen: KubernetesObject) -> Iterator[tuple[str, str]]:
    """Yield each image that is not there yet, with the kubelet's error if it has one."""
    states = {one["name"]: one.get("state") or {"waiting": {}} for one in seen["status"].get("containerStatuses", [])}
    for number, container in enumerate(pull.containers):
        waiting = states.get(f"pull-{number}", {"waiting": {}}).get("waiting")
        if waiting is not None and not re.match("CreateContainer|RunContainer|CrashLoop", reason := waiting.get("reason", "")):
            yield container["image"], f"{reason}: {' '.join(waiting.get('message', '').split())[-300:]}" if reason in _FAILING else ""


class Images:
    """Those of the pods that leave one node."""

    def __init__(self, node: str, wave: Collection[str], transport: Transport, reader: Reader, sleep: Callable[[float], None] | None = None) -> None:
        self._node, self._leaving, self._transport, self._reader, self._sleep = node, {node, *wave}, transport, reader, sleep
        self._get = cache(reader.api.get)
        self.warnings: list[str] = []

    def _replacement(self, pod: KubernetesObject) -> KubernetesObject:
        """Return the pod with the images and pull secrets that its replacement will have. Webhooks may have added to the template's."""
        namespace, spec, owner = pod["metadata"]["namespace"], pod["spec"], controller(pod) or {}
        is_known = owner["kind"] in (*COUNTING, "Job") and "." not in owner["apiVersion"]
        definition = (is_known and self._get(path_of(owner["apiVersion"], f"{owner['kind'].lower()}s", namespace, owner["name"]))) or {"spec": {}}
        template = definition["spec"].get("template", {}).get("spec", {})
        is_outdated = pod["metadata"].get("labels", {}).get("controller-revision-hash") != definition.get("status", {}).get("updateRevision")
        if is_outdated and definition["spec"].get("updateStrategy", {}).get("type") == "OnDelete":
            spec = {**template, "nodeName": spec["nodeName"]}
        account = {} if template.get("imagePullSecrets") else self._get(path_of("v1", "serviceaccounts", namespace, spec.get("serviceAccountName", "default")))
        secrets = {one["name"]: one for one in (*spec.get("imagePullSecrets", []), *(account or {}).get("imagePullSecrets", [])) if one.get("name")}
        return {**pod, "spec": {**spec, "imagePullSecrets": list(secrets.values())}}

    def _needed(self) -> list[Pull]:
        """A pod that does not run loses nothing, and neither do those of a node that is down."""
        running = (pod for pod in self._reader.pods(self._node) if occupies(pod) and pod["status"].get("phase") == "Running")
        pods = [self._replacement(pod) for pod in running if leaves(pod) and controller(pod)]
        nodes = {one["metadata"]["name"]: one for one in self._reader.api.pages(path_of("v1", "nodes"))} if pods else {}
        ready = {name for name, one in nodes.items() if condition(one, "Ready").get("status") == "True"}
        if self._node not in ready:
            return []
        placement = self._reader.placement(pods)
        return pulls(pods, nodes, lambda pod: [name for name in placement.destinations(placement.needs(pod)) if name in ready - self._leaving])

    def _create(self, pull: Pull) -> str:
        """Return the pod's path; nothing if it is not admitted."""
        namespace = pull.pod["metadata"]["namespace"]
        # A quota may require resources, or have no room for them.
        for with_resources in (False, True):
            pod = puller(pull, with_resources)
            answer = self._transport("POST", path_of("v1", "pods", namespace), json.dumps(pod), {})
            if answer.status < 300:
                return path_of("v1", "pods", namespace, pod["metadata"]["name"])
        self._unchecked(pull, answer.message)
        return ""

    def _unchecked(self, pull: Pull, why: str) -> None:
        self.warnings.append(f"The images of {identity(pull.pod)} could not be pulled in advance on {pull.node}: {why}")

    def _delete(self) -> None:
        """Also those of a killed run."""
        for pod in self._reader.api.items(f"/api/v1/pods?labelSelector={LABEL}"):
            if pod["metadata"].get("annotations", {}).get(LABEL) == self._node:
                self._transport("DELETE", path_of("v1", "pods", *identity(pod)[:2]), None, {})

    def _held_up(self, pod: KubernetesObject) -> str:
        """Say what else than an image keeps it. Its status does not tell a failing sandbox from a long pull."""
        if condition(pod, "Initialized").get("status") == "False":
            return "its pod waits for an init container that a webhook has added"
        namespace, _name, uid = identity(pod)
        reasons = {one.get("reason") for one in self._reader.api.items(f"{path_of('v1', 'events', namespace)}?fieldSelector=involvedObject.uid={uid}")}
        return "its pod gets no sandbox" if "FailedCreatePodSandBox" in reasons and "Pulling" not in reasons else ""

    def _await(self, waiting: dict[str, Pull], deadline: Deadline) -> list[str]:
        """Return the failures."""
        failing: dict[tuple[str, str], Deadline] = {}
        starting = deadline.anew(PATIENCE)
        for _attempt in attempts(deadline, PAUSE, self._sleep):
            problems = []
            for path, pull in list(waiting.items()):
                seen = self._reader.api.get(path)
                if seen is None or seen["status"].get("phase") == "Failed":
                    self._unchecked(waiting.pop(path), seen["status"].get("message", "its pod failed") if seen else "its pod was deleted")
                    continue
                lacking = list(missing(pull, seen))
                if not lacking:
                    del waiting[path]
                elif not starting.left and (why := self._held_up(seen)):
                    self._unchecked(waiting.pop(path), why)
                    continue
                for image, error in lacking:
                    if not deadline.left or (error and (_FINAL.search(error) or not failing.setdefault((path, image), deadline.anew(PATIENCE)).left)):
                        problems.append(f"{identity(pull.pod)} needs {image}, which {pull.node} cannot pull ({error or 'not within the timeout'})")
            if problems or not waiting:
                break
        return problems

    def pull(self, deadline: Deadline) -> None:
        """Raise Refused if a pod could not start again."""
        needed = self._needed()
        try:
            problems = self._await({path: one for one in needed if (path := self._create(one))}, deadline)
        finally:
            self._delete()
        if problems:
            raise Refused(
                f"nothing is evicted from {self._node}: {'; '.join(problems)}. Restore the image or correct the pull secret, or accept that such pods do not "
                f"start again with {WAY_OUT}"
            )
