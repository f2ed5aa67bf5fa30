# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exempt the requests of a recovery from admission webhooks and policies.

Each of them gets one more match condition, which is also the only record: whoever finds it can remove it. No admission rule applies to a policy,
but policies apply to webhook configurations. So policies get the condition first, and lose it last.
"""

from __future__ import annotations

import copy
import json
import time
from typing import Callable, Iterable, NamedTuple, Sequence
from urllib.parse import quote

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import LEASE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import PAUSE, Kubectl, KubectlError, KubernetesObject

CONDITION = "quorum.kubeadm/recovery"
# The annotation with a policy's own failurePolicy.
FAILURE_POLICY = "quorum.kubeadm/failure-policy"
API = "admissionregistration.k8s.io/v1"
POLICIES = "validatingadmissionpolicies"
WEBHOOKS = ("mutatingwebhookconfigurations", "validatingwebhookconfigurations")
SYSTEM_NAMESPACES = ("kube-node-lease", "kube-public", "kube-system")
# Seconds. An API server compiles changed policies once a second.
TAKES_EFFECT = 2.0
# A request has no field for an empty value.
_NAMESPACE = "(has(request.namespace) ? request.namespace : '')"
_OWN_LEASE = f"request.resource.resource == 'leases' && {_NAMESPACE} == 'kube-system' && has(request.name) && request.name == '{LEASE}'"
_ADMINISTRATORS = ["kubeadm:cluster-admins", "system:masters"]
_REMOVAL = f"request.resource.resource in {json.dumps(WEBHOOKS)} && request.userInfo.groups.exists(one, one in {json.dumps(_ADMINISTRATORS)})"
# Also false for the removal of the condition from webhooks.
ALL_BUT_THE_LEASE = f"!(({_OWN_LEASE}) || ({_REMOVAL}))"


class Outcome(NamedTuple):
    """The objects that were changed, and the errors of those that could not be."""

    changed: list[str]
    errors: list[str]


def pod_network_namespaces(daemon_sets: Iterable[KubernetesObject]) -> list[str]:
    """Return the namespaces of the DaemonSets that run on the host's network and mount a directory of CNI."""

    def is_pod_network(pod: KubernetesObject) -> bool:
        paths = (volume.get("hostPath", {}).get("path", "") for volume in pod.get("volumes") or [])
        return bool(pod.get("hostNetwork")) and any("cni" in path.split("/") for path in paths)

    return sorted({one["metadata"]["namespace"] for one in daemon_sets if is_pod_network(one["spec"]["template"]["spec"])})


def all_but_recovery(pod_network: Sequence[str]) -> str:
    """Return the CEL expression that is false for the requests that a recovery needs. Pods of applications are none of them, whoever creates them."""
    namespaces = sorted({*SYSTEM_NAMESPACES, *pod_network})
    accounts = [f"system:serviceaccounts:{namespace}" for namespace in sorted({"kube-system", *pod_network})]
    groups = [*_ADMINISTRATORS, "system:bootstrappers", *accounts]
    user, member_of = "request.userInfo.username", "request.userInfo.groups"
    system = f"{user} in ['system:kube-controller-manager', 'system:kube-scheduler'] || {member_of}.exists(one, one in {json.dumps(groups)})"
    # Without its endpoints a healthy webhook would stay unreachable.
    needed = f"{_NAMESPACE} in {json.dumps(['', *namespaces])} || request.resource.resource in ['endpoints', 'endpointslices']"
    return f"!(has({member_of}) && ({user} == 'system:apiserver' || 'system:nodes' in {member_of} || (({system}) && ({needed}))))"


def with_condition(found: KubernetesObject, expression: str) -> KubernetesObject:
    """Return a webhook configuration or a policy with that condition; with an empty one, as its owner wrote it."""
    wanted = copy.deepcopy(found)
    for rule in [wanted["spec"]] if "spec" in wanted else wanted.get("webhooks") or []:
        conditions = [one for one in rule.pop("matchConditions", []) if one["name"] != CONDITION]
        conditions += [{"name": CONDITION, "expression": expression}] if expression else []
        if conditions:
            rule["matchConditions"] = conditions
    policy, annotations = wanted.get("spec", {}), wanted["metadata"].pop("annotations", {})
    # A policy whose parameters are missing denies before it evaluates its conditions.
    if expression and "paramKind" in policy and policy.get("failurePolicy") == "Fail":
        annotations[FAILURE_POLICY], policy["failurePolicy"] = "Fail", "Ignore"
    elif not expression and FAILURE_POLICY in annotations:
        policy["failurePolicy"] = annotations.pop(FAILURE_POLICY)
    if annotations:
        wanted["metadata"]["annotations"] = annotations
    return wanted


def _replace(kubectl: Kubectl, path: str, found: KubernetesObject, expression: str) -> None:
    for _attempt in attempts(kubectl.deadline, PAUSE):
        try:
            # By its path: kubectl then needs no discovery, and leaves the annotation of `apply` alone.
            kubectl("replace", "--raw", path, "--validate=false", "-f", "-", stdin=json.dumps({"apiVersion": API, **with_condition(found, expression)}))
            return
        except KubectlError as error:
            if "(NotFound)" in str(error):
                return
            if "(Conflict)" not in str(error):
                raise
        found = json.loads(kubectl("get", "--raw", path))
    raise KubectlError(f"another client keeps changing {path}")


def set_condition(kubectl: Kubectl, expression: str, check_mode: bool = False, sleep: Callable[[float], None] = time.sleep) -> Outcome:
    """Give all webhooks and policies the condition, or remove it. One that cannot be changed does not hold up the others."""
    outcome = Outcome([], [])
    for resource in (POLICIES, *WEBHOOKS) if expression else (*WEBHOOKS, POLICIES):
        for found in kubectl.pages(f"/apis/{API}/{resource}"):
            if with_condition(found, expression) == found:
                continue
            name = found["metadata"]["name"]
            try:
                if not check_mode:
                    _replace(kubectl.within(), f"/apis/{API}/{resource}/{quote(name)}", found, expression)
                outcome.changed.append(f"{found['kind']} {name}")
            except KubectlError as error:
                outcome.errors.append(f"{found['kind']} {name}: {error}")
        if resource == POLICIES and outcome.changed and not check_mode:
            sleep(TAKES_EFFECT)
    return outcome


def exempt(kubectl: Kubectl, check_mode: bool = False, sleep: Callable[[float], None] = time.sleep) -> Outcome:
    """Exempt a recovery from all rules: it is too early to tell which webhooks will be reachable."""
    outcome = set_condition(kubectl, all_but_recovery(pod_network_namespaces(kubectl.pages("/apis/apps/v1/daemonsets"))), check_mode, sleep)
    if outcome.changed and not check_mode:
        sleep(TAKES_EFFECT)
    return outcome


def warnings(exempted: Outcome) -> list[str]:
    """Return what the user is told of `exempt`."""
    notice = (
        f"The requests of this recovery are exempt from {', '.join(sorted(exempted.changed))}, by the match condition {CONDITION}. It is removed at the end; "
        "if this run stops earlier, run the same command again."
    )
    return [*([notice] if exempted.changed else []), *(f"This recovery may be denied by {error}" for error in exempted.errors)]
