# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try a pod network with pods of its own: one on each node, that reach each other and the cluster's DNS."""

from __future__ import annotations

import contextlib
import re
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timedelta, timezone
from typing import Any, Callable, Dict, Iterable, List, NamedTuple, Sequence, Tuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, Progress, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import pod_troubles
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import RESTART, Kubectl, KubectlError, KubernetesObject, may_pass
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.label_selectors import selects
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import (
    ADMISSION,
    KLOG,
    OWNER,
    NotAdmitted,
    Place,
    create,
    delete_namespace,
    rejection,
    request,
)

LABEL = "quorum.kubeadm/probe"
PREFIX = "quorum-verify-"
# Not kube-system: what exempts it from the cluster's policies was not meant for these pods.
FALLBACK = "default"
PORT = 8080
# The full mesh of six nodes.
NEIGHBOURS = 5
# Each connection is one `kubectl exec`. Where there would be more, a pod has fewer neighbours, but at least one.
CONNECTIONS = 250
# Each failure may take a timeout, so a broken network of 1,000 nodes would take an hour.
ENOUGH_FAILURES = 100
SIDE_BY_SIDE = 4
CONNECT = 3
# Name look-up (Go's resolver gives up after 10 s), the connection, and the start of kubectl and agnhost on a slow machine.
EXEC = 40.0
# Seconds for one watch of the pods.
WATCH = 10.0
# How often a command is given to a pod when it does not get there.
TRIES = 3
# kubectl says this of a command that ran and failed; without it, the command did not get to the pod.
RAN = "command terminated with exit code"
# How the error of a connection begins if the command did not get to the pod, and if that is because it was not admitted.
NOT_TRIED = "could not be tried: "
DENIED = f"{NOT_TRIED}exec is not admitted: "
# The pod's own address and port would keep pods with the same trouble apart.
SOURCE = re.compile(r"\S+:\d+->(\S+:\d+)")
# A probe that was killed leaves its namespace; nobody's probe runs this long.
STALE = timedelta(minutes=15)
PAUSE = 0.5


class Pod(NamedTuple):
    """The pod on one node; without addresses when it does not run, and then why."""

    node: str
    name: str
    addresses: List[str]
    error: str


class Target(NamedTuple):
    """What one pod is to reach."""

    source: Pod
    node: str
    address: str


class Settings(NamedTuple):
    """What to test, and for how long."""

    nodes: Sequence[str]
    image: str
    dns_domain: str
    start: float
    settle: float
    families: Sequence[str] = ()
    awaits_removal: bool = True


def _labelled(place: Place) -> Place:
    return place._replace(labels={**place.labels, LABEL: "true"})


def _account_and_pods(place: Place, nodes: Sequence[str], image: str) -> List[KubernetesObject]:
    # An account of its own: the namespace's default one appears only after a while.
    account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": place.metadata(place.name)}
    return [account, *(_pod(place, number, node, image) for number, node in enumerate(nodes))]


def _pod(place: Place, number: int, node: str, image: str) -> KubernetesObject:
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": place.metadata(f"{place.name}-{number}"),
        "spec": {
            "nodeName": node,
            "tolerations": [{"operator": "Exists"}],
            "serviceAccountName": place.name,
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "restartPolicy": "Never",
            "terminationGracePeriodSeconds": 0,
            "activeDeadlineSeconds": int(STALE.total_seconds()),
            "securityContext": {"runAsNonRoot": True, "runAsUser": 65534, "runAsGroup": 65534, "seccompProfile": {"type": "RuntimeDefault"}},
            "containers": [
                {
                    "name": "probe",
                    "image": image,
                    "imagePullPolicy": "IfNotPresent",
                    "args": ["netexec", f"--http-port={PORT}", "--udp-port=-1"],
                    "resources": {"requests": {"cpu": "1m", "memory": "16Mi"}},
                    "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
                }
            ],
        },
    }


def _service(place: Place, family: str) -> KubernetesObject:
    spec = {"selector": {OWNER: place.owner}, "ipFamilies": [family], "ports": [{"port": PORT}]}
    name = family.lower() if place.temporary else f"{place.name}-{family.lower()}"
    return {"apiVersion": "v1", "kind": "Service", "metadata": place.metadata(name), "spec": spec}


def read_pods(documents: Iterable[KubernetesObject]) -> List[Pod]:
    """The pods with their addresses, in the order of the nodes."""
    pods = []
    for document in sorted(documents, key=lambda pod: int(pod["metadata"]["name"].rpartition("-")[2])):
        troubles = pod_troubles([document])
        running = document.get("status", {}).get("phase") == "Running" and not troubles
        addresses = [entry["ip"] for entry in document.get("status", {}).get("podIPs", [])] if running else []
        error = "" if addresses else "; ".join(trouble.partition(": ")[2] for trouble in troubles) or "does not run"
        pods.append(Pod(document["spec"]["nodeName"], document["metadata"]["name"], addresses, error))
    return pods


def pairs(pods: Sequence[Pod]) -> List[Target]:
    """Who reaches for whom: each pod for the addresses of the next few in a ring."""
    running = [pod for pod in pods if pod.addresses]
    neighbours = min(len(running) - 1, NEIGHBOURS, max(1, CONNECTIONS // max(1, len(running))))
    return [
        Target(source, other.node, f"{url_host(address)}:{PORT}")
        for position, source in enumerate(running)
        for step in range(1, neighbours + 1)
        for other in [running[(position + step) % len(running)]]
        for address in other.addresses
    ]


def stale(namespaces: Iterable[KubernetesObject], now: datetime) -> List[str]:
    """Namespaces, or ServiceAccounts in other namespaces, that killed probes left."""
    made = [(entry["metadata"]["name"], datetime.strptime(entry["metadata"]["creationTimestamp"], "%Y-%m-%dT%H:%M:%SZ")) for entry in namespaces]
    return [name for name, moment in made if name.startswith(PREFIX) and now - moment.replace(tzinfo=timezone.utc) > STALE]


def no_results() -> Dict[str, Any]:
    """The result of a probe that has not begun."""
    lists = ("pods", "connections", "dns", "services", "network_policies", "rejections")
    return {**{name: [] for name in lists}, "not_admitted": False, "terminating": "", "left_behind": "", "error": ""}


def run(kubectl: Kubectl, places: Sequence[Place], settings: Settings) -> Dict[str, Any]:
    """Test the network in the first place that admits the pods, and take everything away. What was found before a problem is returned with it."""
    found, left = no_results(), []
    _clear_stale(kubectl)
    for place in map(_labelled, places):
        found["namespace"] = place.namespace
        try:
            _create(kubectl.within(), place, settings)
            _test(kubectl, place, settings, found)
            break
        except NotAdmitted as error:
            found["rejections"].append(f"in the namespace {place.namespace}: {error}")
        except KubectlError as error:
            found["error"] = str(error)
            break
        finally:
            try:
                if place.temporary and not settings.awaits_removal and _begin_removal(kubectl, place.namespace):
                    found["terminating"] = place.namespace
                else:
                    _clear(kubectl, place)
            except Refused as error:
                left.append(str(error))
    else:
        found.update(not_admitted=True, error="; ".join(found["rejections"]))
    return {**found, "left_behind": ". ".join(left), "error": found["error"] or ". ".join(left)}


def check_not_selected(kubectl: Kubectl, place: Place) -> None:
    """Raise NotAdmitted if an object in an existing namespace selects the labels that pods get there."""
    for other in [] if place.temporary else kubectl.objects("get", "services,replicationcontrollers,replicasets.apps", f"--namespace={place.namespace}"):
        selector = other["spec"].get("selector") or {}
        if selector and selects(selector if other["kind"] == "ReplicaSet" else {"matchLabels": selector}, place.metadata("")["labels"]):
            raise NotAdmitted(f"the {other['kind']} {other['metadata']['name']} would take the pods for its own, because it selects their labels")


def _create(kubectl: Kubectl, place: Place, settings: Settings) -> None:
    account, *pods = _account_and_pods(place, settings.nodes, settings.image)
    check_not_selected(kubectl, place)
    # One pod before the others: a dead webhook may take half a minute to reject each.
    for part in (place.namespace_objects(), [account, *pods[:1]], [*pods[1:], *(_service(place, family) for family in settings.families)]):
        create(kubectl, part)


def _test(kubectl: Kubectl, place: Place, settings: Settings, found: Dict[str, Any]) -> None:
    """Try all connections side by side until they work or the time to settle is over. Each result goes into `found` as soon as it is known."""

    def connect(target: Target) -> str:
        if not found["error"]:
            try:
                return _connect(kubectl, place.namespace, target)
            except KubectlError as error:
                found["error"] = str(error)
        return f"{NOT_TRIED}the API server no longer answers"

    pods = _started(kubectl, place, kubectl.deadline.anew(settings.start))
    there = {pod.node for pod in pods}
    pods += [Pod(node, f"{place.name}-{number}", [], "its pod was deleted") for number, node in enumerate(settings.nodes) if node not in there]
    found["pods"] = [{**pod._asdict(), "address": pod.addresses[0] if pod.addresses else ""} for pod in pods]
    # The last dot keeps the resolver from asking for the name in every search domain first.
    domain = f"svc.{settings.dns_domain}."
    dns_name = f"kubernetes.default.{domain}:443"
    names = {f"{_service(place, family)['metadata']['name']}.{place.namespace}.{domain}:{PORT}": family for family in settings.families}
    targets = pairs(pods) + [Target(pod, "", name) for name in (dns_name, *names) for pod in pods if pod.addresses]
    tried = try_all(targets, connect, settings.settle)
    for target, error in tried:
        outcome = {"ok": not error, "error": error}
        if target.node:
            found["connections"].append({"from_node": target.source.node, "to_node": target.node, "address": target.address, **outcome})
        elif target.address == dns_name:
            found["dns"].append({"node": target.source.node, **outcome})
        else:
            found["services"].append({"node": target.source.node, "family": names[target.address], **outcome})
    if any(error for _target, error in tried) and not found["error"]:
        policies = kubectl.within().objects("get", "networkpolicies.networking.k8s.io", f"--namespace={place.namespace}")
        found["network_policies"] = restrictions(policies, place.metadata("")["labels"])


def restrictions(policies: Iterable[KubernetesObject], labels: Dict[str, str]) -> List[Dict[str, Any]]:
    """The NetworkPolicies that may block pods with these labels, and in which directions. Policies add up, so one rule can open a direction for all."""
    specs = {one["metadata"]["name"]: one["spec"] for one in policies if selects(one["spec"].get("podSelector", {}), labels)}
    rules = [(direction, rule) for spec in specs.values() for direction in spec["policyTypes"] for rule in spec.get(direction.lower(), [])]
    # Connections to the pods come only from their own namespace.
    opened = {direction for direction, rule in rules if not rule or ("ports" not in rule and {"podSelector": {}} in rule.get("from", []))}
    closed = {name: [direction for direction in spec["policyTypes"] if direction not in opened] for name, spec in specs.items()}
    return [{"name": name, "types": types} for name, types in closed.items() if types]


def _started(kubectl: Kubectl, place: Place, deadline: Deadline) -> List[Pod]:
    """The pods, once all of them run, or none has come any further for the length of the deadline."""
    progress, outages = Progress(deadline), 0
    for _attempt in attempts(deadline, PAUSE):
        bound = max(1.0, min(WATCH, deadline.left))
        watched = ["wait", "pod", "--for=condition=Ready", *place.selection, f"--timeout={bound:.0f}s"]
        kubectl.attempt(*watched, seconds=bound + 5, late=True)
        reader = kubectl.within()
        documents = reader.objects("get", "pods", *place.selection)
        # After an outage of the API server the kubelets have yet to report.
        outages += reader.outage > 0
        pods = read_pods(documents)
        if all(pod.addresses for pod in pods):
            break
        conditions = [one["status"] for document in documents for one in document.get("status", {}).get("conditions", [])]
        progress.note({"conditions": conditions.count("True"), "outages": min(outages, TRIES)})
    return pods


def try_all(
    targets: Sequence[Target],
    connect: Callable[[Target], str],
    settle: float,
    clock: Callable[[], float] = time.monotonic,
    sleep: Callable[[float], None] = time.sleep,
) -> List[Tuple[Target, str]]:
    """Each target with its error, or nothing; those that fail are tried again while the cluster may still be settling.

    After ENOUGH_FAILURES the remaining targets wait for the next round, and are left out if it never reaches them.
    """
    errors: Dict[int, str] = {}
    failures: List[int] = []

    def try_one(position: int) -> None:
        if len(failures) < ENOUGH_FAILURES:
            errors[position] = connect(targets[position])
            if errors[position]:
                failures.append(position)

    waiting = list(range(len(targets)))
    deadline = Deadline(settle, clock)
    with ThreadPoolExecutor(SIDE_BY_SIDE) as pool:
        for attempt in attempts(deadline, PAUSE, sleep):
            failures.clear()
            list(pool.map(try_one, waiting))
            waiting = [position for position in waiting if errors.get(position) != ""]
            if not waiting:
                break
            if attempt == 1:
                # In a large cluster, the first round alone takes longer.
                deadline.renew()
    return [(targets[position], errors[position]) for position in sorted(errors)]


def _begin_removal(kubectl: Kubectl, namespace: str) -> bool:
    """Return whether the namespace is terminating or gone. The controller manager waits five seconds before it empties one."""
    return kubectl.within(RESTART).attempt("delete", "namespace", namespace, "--ignore-not-found", "--wait=false").rc == 0


def remove(kubectl: Kubectl, namespace: str) -> None:
    """Delete the namespace and see it gone; this has time of its own."""
    try:
        # It takes the controller manager, which restarts after the API server has.
        delete_namespace(kubectl.within(RESTART), namespace)
    except KubectlError as error:
        why = str(error).partition("` failed: ")[2] or error
        raise Refused(f"The namespace {namespace} could not be removed: {why}. Correct that, and run `kubectl delete namespace {namespace}`") from None


def _clear(kubectl: Kubectl, place: Place) -> None:
    """Delete what the probe has in a place."""
    if place.temporary:
        remove(kubectl, place.namespace)
        return
    try:
        # The account last: a later probe finds the rest by it.
        for kinds in ("pods,services", "serviceaccounts"):
            request(kubectl.within(RESTART), "delete", kinds, *place.selection)
    except KubectlError as error:
        command = f"kubectl delete pods,services,serviceaccounts {' '.join(place.selection)}"
        raise Refused(f"The objects in the namespace {place.namespace} could not be removed: {error}. Correct that, and run `{command}`") from None


def _clear_stale(kubectl: Kubectl) -> None:
    """Delete what killed probes left."""
    for found in kubectl.objects("get", "namespaces,serviceaccounts", "--all-namespaces", f"--selector={LABEL}=true"):
        for name in stale([found], datetime.now(timezone.utc)):
            # What prevents this also prevents the removal of this probe's objects, which is reported.
            with contextlib.suppress(KubectlError, Refused):
                if "namespace" in found["metadata"]:
                    _clear(kubectl, Place(found["metadata"]["namespace"], name, False))
                else:
                    request(kubectl, "delete", "namespace", "--ignore-not-found", "--wait=false", name)


def _connect(kubectl: Kubectl, namespace: str, target: Target) -> str:
    # A webhook may have added other containers.
    container = [f"--namespace={namespace}", "--container=probe", target.source.name]
    command = ["exec", *container, "--", "/agnhost", "connect", f"--timeout={CONNECT}s", target.address]
    for _attempt in range(TRIES):
        result = kubectl.attempt(*command, seconds=EXEC, late=True)
        if result.rc == 0:
            return ""
        if RAN in result.stderr:
            return said(result.stderr)
        if ADMISSION.search(result.stderr):
            return DENIED + rejection(result.stderr).replace(f'pods "{target.source.name}" is forbidden: ', "")
        if may_pass(result.stderr):
            # Returns when the API server answers: at once where the trouble is the kubelet's.
            kubectl.within()("get", "namespace", namespace, "--output=name")
    return NOT_TRIED + said(result.stderr)


def said(stderr: str) -> str:
    """What agnhost or kubectl said, without the words of kubectl's libraries."""
    lines = [line.strip() for line in stderr.splitlines()]
    telling = [line for line in lines if line and RAN not in line and not KLOG.match(line)]
    return SOURCE.sub(r"\1", " ".join(telling)) or "no reason given"
