# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the probes of a drill need in the cluster: a namespace, and an account that may use ConfigMaps there. Those of a procedure also read EndpointSlices."""

from __future__ import annotations

import json
from typing import Any, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._drill import drill_client, drill_load
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.probe_namespace import (
    OWNER,
    PAUSE,
    NotAdmitted,
    Place,
    create,
    delete_namespace,
    places,
    request,
)

ACCOUNT = "probe"
TERMINATING = "because it is being terminated"
# RBAC cannot limit an account to objects with a label. Every cluster has this namespace, and keeps no configuration in it.
FALLBACK = "kube-node-lease"
# Whoever may write the ConfigMaps of these controls the cluster.
PROTECTED = ("kube-system", "kube-public")
KINDS = ("roles.rbac.authorization.k8s.io", "rolebindings.rbac.authorization.k8s.io", "serviceaccounts")
CLUSTER_KINDS = "clusterrolebindings.rbac.authorization.k8s.io,clusterroles.rbac.authorization.k8s.io"


def _account(place: Place) -> list[dict[str, Any]]:
    metadata = place.metadata(place.name)
    group = "rbac.authorization.k8s.io"
    return [
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": metadata, "automountServiceAccountToken": False},
        {
            "apiVersion": f"{group}/v1",
            "kind": "Role",
            "metadata": metadata,
            "rules": [{"apiGroups": [""], "resources": ["configmaps"], "verbs": ["create", "get", "list", "watch", "patch", "delete"]}],
        },
        {
            "apiVersion": f"{group}/v1",
            "kind": "RoleBinding",
            "metadata": metadata,
            "roleRef": {"apiGroup": group, "kind": "Role", "name": place.name},
            "subjects": [{"kind": "ServiceAccount", "name": place.name, "namespace": place.namespace}],
        },
    ]


def _granted(kubectl: Kubectl, owner: str) -> list[Place]:
    """The place of each object that `grant` has created."""
    found = kubectl.objects("get", ",".join(KINDS), "--all-namespaces", f"--selector={OWNER}={owner}")
    return [Place(one["metadata"]["namespace"], owner, one["metadata"]["namespace"] == owner and one["metadata"]["name"] == ACCOUNT) for one in found]


def grant(kubectl: Kubectl, namespace: str, existing: str = "", fallback: bool = False, labels: Mapping[str, str] | None = None) -> Place:
    """Create the account in the first place that admits it and its ConfigMaps."""
    existing, other = "" if existing in PROTECTED else existing, FALLBACK if fallback else ""
    granted = _granted(kubectl, namespace)
    for place in granted:
        # A client that resumes must find its earlier writes, whatever would be chosen now.
        if granted.count(place) == len(KINDS) and place.namespace in ([existing] if existing else [namespace, other]):
            return place
    candidates, refusals = places(kubectl, namespace, existing, other, labels or {}), []
    for place in candidates:
        try:
            _create(kubectl.within(), place, wait=place.temporary and len(candidates) == 1)
            return place
        except NotAdmitted as error:
            refusals.append(f"in the namespace {place.namespace}: {error}")
    raise NotAdmitted("; ".join(refusals))


def _create(kubectl: Kubectl, place: Place, wait: bool) -> None:
    """Create the objects, or leave none. `wait`: for the namespace of an earlier run to go."""
    sample = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"generateName": "probe-", "labels": {**place.labels, drill_client.LABEL: "probe"}}}
    as_client = [f"--namespace={place.namespace}", f"--as=system:serviceaccount:{place.namespace}:{place.name}"]
    for _attempt in attempts(kubectl.deadline, PAUSE):
        create(kubectl.at_least(10), place.namespace_objects())
        try:
            create(kubectl.at_least(10), _account(place))
            request(kubectl.at_least(10), "create", "--dry-run=server", "--validate=false", "--filename=-", *as_client, stdin=json.dumps(sample))
            return
        except NotAdmitted as error:
            if TERMINATING not in str(error):
                try:
                    _remove(kubectl.within(), place)
                except KubectlError as left:
                    raise NotAdmitted(f"{error} (and its objects could not be removed: {left})") from None
                raise
            if not wait:
                raise
    raise KubectlError(f"the namespace of an earlier run is still terminating. `kubectl describe namespace {place.namespace}` shows why")


def grant_slices(kubectl: Kubectl, place: Place) -> str:
    """Let the account list and watch all EndpointSlices; return why that was not possible."""
    group, name = "rbac.authorization.k8s.io", f"quorum.kubeadm:{place.owner}"
    common = {"apiVersion": f"{group}/v1", "metadata": {"name": name, "labels": place.metadata(name)["labels"]}}
    role = {**common, "kind": "ClusterRole", "rules": [{"apiGroups": ["discovery.k8s.io"], "resources": ["endpointslices"], "verbs": ["list", "watch"]}]}
    binding = {
        **common,
        "kind": "ClusterRoleBinding",
        "roleRef": {"apiGroup": group, "kind": "ClusterRole", "name": name},
        "subjects": [{"kind": "ServiceAccount", "name": place.name, "namespace": place.namespace}],
    }
    try:
        create(kubectl, [role, binding])
    except KubectlError as error:
        return str(error)
    return ""


def revoke_slices(kubectl: Kubectl, owner: str) -> tuple[bool, str]:
    """Undo grant_slices; return whether there was anything to undo, and a warning if a policy keeps it."""
    arguments = ("delete", CLUSTER_KINDS, f"--selector={OWNER}={owner}")
    try:
        return owner in request(kubectl, *arguments, "--wait=false", "--output=name"), ""
    except NotAdmitted as error:
        return False, f"The probes' permission to read EndpointSlices was not deleted: {error}. Run `kubectl {' '.join(arguments)}`"


def _remove(kubectl: Kubectl, place: Place) -> None:
    request(kubectl, "delete", ",".join(KINDS[1:]), *place.selection)
    if place.temporary:
        delete_namespace(kubectl, place.namespace)
        return
    for label in (drill_client.LABEL, drill_load.LABEL):
        # One request, where `kubectl delete` would send one for each of 1,500 objects.
        request(kubectl, "delete", "--raw", f"/api/v1/namespaces/{place.namespace}/configmaps?labelSelector={label}")
    # Last, so that the run after an interrupted one finds this namespace.
    request(kubectl, "delete", KINDS[0], *place.selection)


def revoke(kubectl: Kubectl, namespace: str, existing: str = "") -> tuple[bool, str]:
    """Revoke the tokens and delete the objects, wherever they are; return whether there were any, and a warning if the temporary namespace remains.

    Deleting a namespace takes the controller manager and every aggregated API. Deleting the account takes neither, and invalidates its tokens.
    """
    others = {place.namespace: place for place in _granted(kubectl, namespace) if not place.temporary}
    for place in others.values():
        _remove(kubectl.within(), place)
    if namespace in (existing, *others) or not kubectl.within().objects("get", "namespace", namespace, "--ignore-not-found"):
        return bool(others), ""
    # By name: that of an earlier release has no label.
    request(kubectl.within(), "delete", "serviceaccount", ACCOUNT, f"--namespace={namespace}", "--ignore-not-found")
    try:
        delete_namespace(kubectl.within(), namespace)
    except KubectlError as error:
        return True, f"The probes' credentials are revoked, but their namespace is not gone yet: {error}. See `kubectl describe namespace {namespace}`"
    return True, ""
