# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Nodes that the cloud controller manager has not initialised or has deleted, and why.

The taint, the event and the log lines are those of controllers/node and controllers/nodelifecycle in k8s.io/cloud-provider, which providers build on.
"""

from __future__ import annotations

import re
import time
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Progress, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_reading import all_nodes
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_wait import LATE, pod_troubles
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubernetesObject, condition, epoch_seconds

TAINT = "node.cloudprovider.kubernetes.io/uninitialized"
# The kubelet's flags, which reach a Node only when it registers.
EXTERNAL, PROVIDER_ID = {"name": "cloud-provider", "value": "external"}, "provider-id"
# A kubelet sets this annotation while it has --cloud-provider=external and --node-ip.
PROVIDED_IP = "alpha.kubernetes.io/provided-node-ip"
# In the names of the providers' workloads and images.
CONTROLLER = re.compile(r"cloud-(controller|node-manager|provider)|\bccm\b")
FAILED_SYNC = re.compile(r"error syncing '([^']+)': (.*), requeuing")
UNKNOWN_ADDRESS = re.compile("provided node ip|matches ip")
UNKNOWN_INSTANCE = re.compile(
    r"(?i)(instance|server|machine|vm|droplet)(id)?\W*(not ?found|does not exist)|no matching|(invalid|malformed).*(provider|instance) ?id"
)
# Seconds within which a leader renews its Lease.
RENEWED = 60
# Seconds for which a cause may last before it ends a wait. A cloud's API can take a while to list a new instance.
PATIENCE = 60
PAUSE = 2.0
READ_PODS, READ_LINES = 5, 5000

# The title and the remedy of each cause.
AGAIN = "`kubectl delete node NAME` if the Node exists, and `ansible-playbook quorum.kubeadm.site`"
CAUSES = {
    "no_controller": (
        "no cloud controller manager was found",
        "add its chart to cluster_charts, write the release's name into cluster_cloud_controller, and run `ansible-playbook quorum.kubeadm.site`",
    ),
    "controller_down": (
        "the cloud controller manager does not run",
        f"correct its values; its pods must tolerate the taint {TAINT}, and need the host's network until there is a pod network",
    ),
    "unknown_instance": (
        "the cloud has no instance with the node's provider ID or name",
        f"write the instance's ID into cluster_provider_id, then run {AGAIN}. If the ID is right, check the controller's region, project and tags",
    ),
    "unknown_address": (
        "the cloud does not list the node's address for its instance",
        f"if cluster_provider_id is another machine's, correct it, then run {AGAIN}. Otherwise tell the controller the network of the nodes",
    ),
    "controller_error": ("the cloud controller manager fails to initialise the node", "check its credentials and its settings, and cluster_provider_id"),
    "controller_silent": ("the cloud controller manager runs, and has not initialised the node", "read its log"),
    "deleted_node": (
        "the cloud controller manager has deleted the Node, because the cloud has no instance with its provider ID or name",
        "write the instance's ID into cluster_provider_id, and run `ansible-playbook quorum.kubeadm.site`. "
        "If the ID is right, first check the controller's region, project and tags",
    ),
}
# These may end by themselves at any time, such as when an image has been pulled.
PASSING = ("controller_down", "controller_silent")


class Cloud(TypedDict):
    """Mappings are by the names of Nodes."""

    provider_ids: dict[str, str]
    """Of every Node; empty if it has none."""
    external: list[str]
    """The Nodes whose kubelets are known to leave them to a controller."""
    uninitialised: dict[str, dict[str, str]]
    """The `cause` and the `evidence` for each Node with the taint."""
    deleted: dict[str, str]
    """When the controller deleted a Node that is still absent. API servers keep such events for an hour."""


class Finding(NamedTuple):
    kind: str
    names: list[str]
    title: str
    evidence: list[str]
    remedy: str


def is_tainted(taints: Sequence[Mapping[str, Any]]) -> bool:
    return any(taint["key"] == TAINT for taint in taints)


def _is_controller(one: KubernetesObject) -> bool:
    pod = one["spec"]["template"]["spec"] if "template" in one["spec"] else one["spec"]
    return any(map(CONTROLLER.search, [one["metadata"]["name"], *(container["image"].rpartition("/")[2] for container in pod["containers"])]))


def _title(one: KubernetesObject) -> str:
    return f"{one['kind']} {one['metadata']['namespace']}/{one['metadata']['name']}"


def _leader(kubectl: Kubectl, now: float) -> str:
    """A controller outside the cluster, or with an unusual name, is known only by its Lease."""
    leases = kubectl.within().objects("get", "lease", "cloud-controller-manager", "--namespace=kube-system", "--ignore-not-found")
    held = [lease["spec"] for lease in leases if lease["spec"].get("holderIdentity") and lease["spec"].get("renewTime")]
    return next((f"{one['holderIdentity']} holds its Lease" for one in held if now - epoch_seconds(one["renewTime"][:19] + "Z") < RENEWED), "")


def _errors(kubectl: Kubectl, pods: Sequence[KubernetesObject], tainted: Sequence[KubernetesObject]) -> dict[str, str]:
    """The last error about each Node. Those from before the oldest of them concern earlier Nodes of their names."""
    since = min(node["metadata"]["creationTimestamp"] for node in tainted)
    errors: dict[str, str] = {}
    for pod in pods[:READ_PODS]:
        where = (pod["metadata"]["name"], f"--namespace={pod['metadata']['namespace']}", "--all-containers")
        log = kubectl.attempt("logs", *where, f"--since-time={since}", f"--tail={READ_LINES}", seconds=LATE, late=True).stdout
        errors.update((name, error.replace('\\"', '"')) for name, error in FAILED_SYNC.findall(log))
    return errors


def _causes(kubectl: Kubectl, tainted: Sequence[KubernetesObject], now: float) -> dict[str, dict[str, str]]:
    workloads = [one for kind in ("daemonsets", "deployments") for one in kubectl.pages(f"/apis/apps/v1/{kind}") if _is_controller(one)]
    # kube-system may have it as a static pod.
    namespaces = sorted({"kube-system", *(one["metadata"]["namespace"] for one in workloads)})
    pods = [pod for namespace in namespaces for pod in kubectl.pages(f"/api/v1/namespaces/{namespace}/pods") if _is_controller(pod)]
    running = [pod for pod in pods if condition(pod, "Ready").get("status") == "True" and not pod["metadata"].get("deletionTimestamp")]
    if alive := ", ".join(map(_title, running[:READ_PODS])) or _leader(kubectl, now):
        common = "controller_silent", f"{alive}: no error about this node could be read"
    elif pods or workloads:
        common = "controller_down", "; ".join(pod_troubles(pods) or [f"{_title(one)} has no pod that is ready" for one in workloads or pods])
    else:
        common = "no_controller", "no workload or Lease has the name of one"
    errors = _errors(kubectl, running, tainted)

    def cause(name: str) -> tuple[str, str]:
        error = errors.get(name)
        if error is None:
            return common
        kind = "unknown_address" if UNKNOWN_ADDRESS.search(error) else "unknown_instance" if UNKNOWN_INSTANCE.search(error) else "controller_error"
        return kind, f"the controller logs: {error}"

    return {node["metadata"]["name"]: dict(zip(("cause", "evidence"), cause(node["metadata"]["name"]))) for node in tainted}


def _last_events(kubectl: Kubectl, reason: str) -> dict[str, tuple[str, str]]:
    """The time and the Node's UID, by name."""
    events = kubectl.pages("/api/v1/namespaces/default/events", f"involvedObject.kind=Node,reason={reason}")
    timed = ((event.get("lastTimestamp") or event["metadata"]["creationTimestamp"], event["involvedObject"]) for event in events)
    return {node["name"]: (when, node.get("uid", "")) for when, node in sorted(timed, key=lambda pair: pair[0])}


def _deleted(kubectl: Kubectl, present: Container[str]) -> dict[str, str]:
    """Without the Nodes that have registered again since, and that somebody else has deleted then."""
    deleted = {name: event for name, event in _last_events(kubectl, "DeletingNode").items() if name not in present}
    registered = _last_events(kubectl, "RegisteredNode") if deleted else {}
    return {name: when for name, (when, uid) in deleted.items() if max(registered.get(name, ("", "")), (when, uid))[1] == uid}


def read(kubectl: Kubectl, clock: Callable[[], float] = time.time) -> Cloud:
    """The controller's pods and logs are read only if a Node has the taint."""
    nodes = {node["metadata"]["name"]: node for node in all_nodes(kubectl)}
    tainted = [node for node in nodes.values() if is_tainted(node["spec"].get("taints", []))]
    return Cloud(
        provider_ids={name: node["spec"].get("providerID", "") for name, node in nodes.items()},
        external=[name for name, node in nodes.items() if PROVIDED_IP in node["metadata"].get("annotations", {})],
        uninitialised=_causes(kubectl, tainted, clock()) if tainted else {},
        deleted=_deleted(kubectl, nodes),
    )


def findings(cloud: Cloud, names: Sequence[str]) -> Iterator[Finding]:
    """One for each cause that some of these nodes have."""
    having: dict[str, dict[str, str]] = {}
    for name in names:
        if name in cloud["deleted"]:
            having.setdefault("deleted_node", {})[name] = f"the event DeletingNode of {cloud['deleted'][name]}"
        elif one := cloud["uninitialised"].get(name):
            own = f"the Node has {cloud['provider_ids'][name] or 'no provider ID'}, and " if one["evidence"].startswith("the controller logs") else ""
            having.setdefault(one["cause"], {})[name] = own + one["evidence"]
    for kind, evidence in having.items():
        title, remedy = CAUSES[kind]
        nodes = list(evidence)
        texts = list(dict.fromkeys(evidence.values()))
        said = texts if len(texts) == 1 else [f"{name}: {text}" for name, text in evidence.items()]
        taint = [] if kind == "deleted_node" else [f"the taint {TAINT} keeps pods away"]
        yield Finding(kind, nodes, title, [*taint, *said], remedy.replace("NAME", " ".join(nodes)))


def wait(kubectl: Kubectl, names: Sequence[str], deleted_only: bool = False, sleep: Callable[[float], None] = time.sleep) -> list[Finding]:
    """Return the causes that remain. A Node that is absent for another reason is waited for a while, since it may just be registering."""
    patience = kubectl.deadline.anew(min(PATIENCE, kubectl.deadline.seconds))
    progress = [Progress(patience), Progress(kubectl.deadline)]
    found: list[Finding] = []
    for _attempt in attempts(kubectl.deadline, PAUSE, sleep):
        cloud = read(kubectl.at_least(LATE))
        found = [one for one in findings(cloud, names) if one.kind == "deleted_node" or not deleted_only]
        if found and all(one.kind in PASSING for one in found):
            patience.renew()
        elif not patience.left or (not found and set(names) <= set(cloud["provider_ids"])):
            break
        for one in progress:
            one.note({"initialised": len(set(cloud["provider_ids"]) - set(cloud["uninitialised"]))})
    return found


def report(found: Sequence[Finding]) -> str:
    lines = ["The cloud controller manager has not initialised every node."]
    for one in found:
        lines += [f"Cause: {', '.join(one.names)}: {one.title}", *(f"  Evidence: {text}" for text in one.evidence), f"  Remedy: {one.remedy}"]
    return "\n".join(lines)
