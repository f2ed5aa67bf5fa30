# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Evict early from a lost node only the pods that lose nothing by it, and only while a worker is left.

An admission policy shortens their tolerations. A label keeps control planes out of the node controller's count, so that it evicts nothing when all workers
are lost (handleDisruption in pkg/controller/nodelifecycle).
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import MIRROR
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.workloads.survey import ACTIVE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, as_list
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.api_service import apply, dry_run
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import MANAGER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DEFAULT_TOLERATION
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import UNREACHABLE

NAME, VERSION = "quorum-kubeadm-early-eviction", "admissionregistration.k8s.io/v1"
SECONDS = "quorum.kubeadm/toleration-seconds"
# Kubernetes ignores the value, which tells our label from the owner's.
EXCLUDED = "node.kubernetes.io/exclude-disruption"
# In the order in which the API server appends their tolerations.
TAINTS = ("node.kubernetes.io/not-ready", UNREACHABLE)
READ_ONLY_VOLUMES = ("configMap", "secret", "projected", "downwardAPI", "image")
# Pods for one kubectl.
BATCH = 200
DIFFERENT = -1

_REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"
_IS_DEFAULT = f"t.?key.orValue('') in {list(TAINTS)} && t.?tolerationSeconds.orValue(0) == {DEFAULT_TOLERATION}"
CONDITIONS = {
    "replaced": "object.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'ReplicaSet' && o.?controller.orValue(false))",
    "no-data": f"object.spec.?volumes.orValue([]).all(v, {' || '.join(f'has(v.{kind})' for kind in READ_ONLY_VOLUMES)})",
    "fits-anywhere": "!has(object.spec.nodeName) && object.spec.?nodeSelector.orValue({}).all(key, key in ['kubernetes.io/os', 'kubernetes.io/arch']) && "
    + " && ".join(f"!object.spec.?affinity.?{kind}.?{_REQUIRED}.hasValue()" for kind in ("nodeAffinity", "podAffinity", "podAntiAffinity")),
    "default-tolerations": f"object.spec.?tolerations.orValue([]).filter(t, {_IS_DEFAULT}).size() == 2",
    # The fields of whoever created the pod do not include those of admission.
    "not-chosen": "object.spec.?tolerations.orValue([]).size() > 2 || "
    "!object.metadata.?managedFields.orValue([]).exists(m, 'f:tolerations' in dyn(m.fieldsV1)['f:spec'])",
}


class Evictions(TypedDict):
    """`seconds` are the policy's: 0 without one, DIFFERENT for another text, and None if Kubernetes has no such policies. The lists are names of nodes."""

    seconds: int | None
    labelled: list[str]
    without_applications: list[str]


def objects(seconds: int) -> list[KubernetesObject]:
    """The policy and its binding. An error in it must never keep a pod from being created."""
    patch = f"JSONPatch{{op: 'replace', path: '/spec/tolerations/' + string(i) + '/tolerationSeconds', value: {seconds}}}"
    policy = {
        "matchConstraints": {"resourceRules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"], "resources": ["pods"]}]},
        "matchConditions": [{"name": name, "expression": expression} for name, expression in CONDITIONS.items()],
        "mutations": [{"patchType": "JSONPatch", "jsonPatch": {"expression": f"object.spec.tolerations.transformList(i, t, {_IS_DEFAULT}, {patch})"}}],
        "failurePolicy": "Ignore",
        "reinvocationPolicy": "Never",
    }
    return [
        {"apiVersion": VERSION, "kind": "MutatingAdmissionPolicy", "metadata": {"name": NAME, "annotations": {SECONDS: str(seconds)}}, "spec": policy},
        {"apiVersion": VERSION, "kind": "MutatingAdmissionPolicyBinding", "metadata": {"name": NAME}, "spec": {"policyName": NAME}},
    ]


def read_policy(kubectl: Kubectl) -> int | None:
    """Return `seconds` of Evictions."""
    try:
        policies = list(kubectl.pages(f"/apis/{VERSION}/mutatingadmissionpolicies", f"metadata.name={NAME}"))
    except KubectlError as error:
        if "(NotFound)" in str(error):
            return None
        raise
    if not policies:
        return 0
    noted = policies[0]["metadata"].get("annotations", {}).get(SECONDS, "")
    seconds = int(noted) if noted.isdecimal() else DIFFERENT
    is_same = all(policies[0]["spec"].get(part) == objects(seconds)[0]["spec"][part] for part in ("matchConditions", "mutations", "failurePolicy"))
    return seconds if is_same and any(kubectl.pages(f"/apis/{VERSION}/mutatingadmissionpolicybindings", f"metadata.name={NAME}")) else DIFFERENT


def _takes_no_applications(node: Mapping[str, Any]) -> bool:
    """Kubernetes' own taints pass, such as that of a cordon."""
    lasting = (taint for taint in node["taints"] if not taint["key"].startswith(("node.kubernetes.io/", "node.cloudprovider.kubernetes.io/")))
    return CONTROL_PLANE_LABEL in node["labels"] and any(taint["effect"] != "PreferNoSchedule" for taint in lasting)


def state(seconds: int | None, nodes: Sequence[Mapping[str, Any]]) -> Evictions:
    """Each node has `name`, `labels` and `taints`. One with the owner's label is in neither list."""
    return Evictions(
        seconds=seconds,
        labelled=sorted(node["name"] for node in nodes if node["labels"].get(EXCLUDED) == MANAGER),
        without_applications=sorted(node["name"] for node in nodes if _takes_no_applications(node) and node["labels"].get(EXCLUDED, MANAGER) == MANAGER),
    )


def read(kubectl: Kubectl) -> Evictions:
    nodes = [{"labels": {}, **one["metadata"], "taints": one["spec"].get("taints", [])} for one in kubectl.pages("/api/v1/nodes")]
    return state(read_policy(kubectl), nodes)


def _added_at(pod: KubernetesObject, seconds: int) -> int | None:
    """Where a pod has the two tolerations that an API server with these seconds adds."""
    added = [{"key": key, "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": seconds} for key in TAINTS]
    there = pod["spec"].get("tolerations", [])
    has_own = any("f:tolerations" in one.get("fieldsV1", {}).get("f:spec", {}) for one in pod["metadata"].get("managedFields", []))
    return next((at for at in range(int(has_own), len(there)) if there[at:][:2] == added), None)


def _lengthen(kubectl: Kubectl, former: Iterable[int]) -> Iterator[str]:
    """Give running pods Kubernetes' tolerations in place of those from an API server's flags. Yield what was refused."""
    by_place: dict[int, list[KubernetesObject]] = {}
    for pod in kubectl.pages("/api/v1/pods", ACTIVE):
        for at in {_added_at(pod, seconds) for seconds in former}:
            if at is not None and MIRROR not in pod["metadata"].get("annotations", {}):
                metadata = {key: pod["metadata"][key] for key in ("namespace", "name")}
                by_place.setdefault(at, []).append({"apiVersion": "v1", "kind": "Pod", "metadata": metadata})
    for at, pods in by_place.items():
        patch = json.dumps([{"op": "replace", "path": f"/spec/tolerations/{one}/tolerationSeconds", "value": DEFAULT_TOLERATION} for one in (at, at + 1)])
        for first in range(0, len(pods), BATCH):
            try:
                kubectl.within()("patch", "--type=json", f"--field-manager={MANAGER}", "--patch", patch, "-f", "-", stdin=as_list(pods[first:][:BATCH]))
            except KubectlError as error:
                yield from (line for line in str(error).partition(" failed: ")[2].splitlines() or [str(error)] if "(NotFound)" not in line)


def converge(kubectl: Kubectl, wanted: Mapping[str, Any], check_mode: bool) -> tuple[bool, list[str]]:
    """Return whether anything changed, and what the API server refused for running pods. They come first: the label and the policy show that they are done."""
    there = read(kubectl)
    # Without either, a killed run may have removed the flags, or a snapshot may have brought such pods.
    former = {wanted["former"], 0 if there["seconds"] or there["labelled"] else wanted["seconds"]} - {0}
    refused = list(_lengthen(kubectl, former)) if former and not check_mode else []
    labelled = there["without_applications"] if wanted["label"] else []
    labels = {f"{EXCLUDED}={MANAGER}": set(labelled) - set(there["labelled"]), f"{EXCLUDED}-": set(there["labelled"]) - set(labelled)}
    for label, nodes in labels.items():
        if nodes:
            kubectl.within()("label", "nodes", *sorted(nodes), label, *dry_run(check_mode))
    differs = there["seconds"] not in (None, wanted["seconds"])
    if differs and wanted["seconds"]:
        apply(kubectl, objects(wanted["seconds"]), check_mode)
    elif differs:
        kubectl.within()("delete", "--ignore-not-found", *dry_run(check_mode), "-f", "-", stdin=as_list(objects(0)[::-1]))
    return differs or any(labels.values()), refused
