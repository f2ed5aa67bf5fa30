# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Point the Service `kubernetes` at the endpoint, or leave it to the API servers again. Both are safe whichever API servers run an endpoint reconciler."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import ANSWER, Kubectl, KubectlError, KubernetesObject, as_list
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss import dns_and_api as known
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.dns_and_api import ENDPOINTS, OWN_SLICE, SLICE, Objects, targets

# Seconds. An API server reconciles every ten.
RECONCILED, PAUSE = 25, 2.0

Target = tuple[str, int]


def dry_run(check_mode: bool) -> list[str]:
    return ["--dry-run=server"] if check_mode else []


def apply(kubectl: Kubectl, objects: Sequence[KubernetesObject], check_mode: bool) -> None:
    kubectl.within()("apply", "--server-side", "--force-conflicts", f"--field-manager={known.MANAGER}", *dry_run(check_mode), "-f", "-", stdin=as_list(objects))


def _allows(policy: KubernetesObject, target: Target) -> bool:
    address, port = ipaddress.ip_address(target[0]), target[1]

    def within(*networks: str) -> bool:
        return any(address in ipaddress.ip_network(network, strict=False) for network in networks)

    def has_port(one: KubernetesObject) -> bool:
        first = one.get("port", port)
        return bool(one.get("protocol", "TCP") == "TCP" and isinstance(first, int) and first <= port <= one.get("endPort", first))

    def has_address(rule: KubernetesObject) -> bool:
        blocks = [peer["ipBlock"] for peer in rule.get("to", []) if "ipBlock" in peer]
        return not rule.get("to") or any(within(block["cidr"]) and not within(*block.get("except", [])) for block in blocks)

    return any(has_address(rule) and any(map(has_port, rule.get("ports") or [{}])) for rule in policy["spec"].get("egress", []))


def blocking(policies: Iterable[KubernetesObject], old: Sequence[Target], new: Sequence[Target]) -> list[str]:
    """The NetworkPolicies whose pods may reach an old target, but not all new ones. Policies for the same pods, or for their whole namespace, add up."""
    by_namespace: dict[str, list[KubernetesObject]] = {}
    for policy in policies:
        if "Egress" in policy["spec"]["policyTypes"]:
            by_namespace.setdefault(policy["metadata"]["namespace"], []).append(policy)
    found = []
    for namespace, own in by_namespace.items():
        for policy in (one for one in own if any(_allows(one, target) for target in old)):
            together = [one for one in own if one["spec"].get("podSelector", {}) in ({}, policy["spec"].get("podSelector"))]
            if not all(any(_allows(one, target) for one in together) for target in new):
                found.append(f"{namespace}/{policy['metadata']['name']}")
    return found


def check_cilium_policies(kubectl: Kubectl, live: Objects) -> None:
    """Cilium gives the identity kube-apiserver to the addresses of the Service, so the control planes would lose it."""
    if known.CILIUM not in live or OWN_SLICE in live:
        return
    names = [
        "/".join(filter(None, (policy["metadata"].get("namespace"), policy["metadata"]["name"])))
        for kind in ("ciliumnetworkpolicies", "ciliumclusterwidenetworkpolicies")
        for policy in kubectl.pages(f"/apis/cilium.io/v2/{kind}")
        for spec in (policy.get("spec") or {}, *policy.get("specs", []))
        if any("kube-apiserver" in rule.get("fromEntities", []) for rule in spec.get("ingress", []))
    ]
    if names:
        advice = "Write cluster_pods_use_endpoint: false, or admit the entities host and remote-node instead."
        raise Refused(f"These policies of Cilium admit the entity kube-apiserver, which the control planes would no longer be: {', '.join(names)}. {advice}")


def check_policies(kubectl: Kubectl, live: Objects, new: Sequence[Target]) -> None:
    check_cilium_policies(kubectl, live)
    old = [target for which in (OWN_SLICE, SLICE) for target in targets(live.get(which, {}))]
    if set(old) != set(new) and (names := blocking(kubectl.pages("/apis/networking.k8s.io/v1/networkpolicies"), old, new)):
        places = ", ".join(known.host_port(*target) for target in new)
        raise Refused(f"These NetworkPolicies would cut their pods off from the API: {', '.join(names)}. Let them also allow egress to {places}.")


def _require_answer(kubectl: Kubectl, place: str) -> None:
    try:
        kubectl.within(4 * ANSWER)("get", "--raw=/version", f"--server=https://{place}", "--tls-server-name=kubernetes", f"--request-timeout={ANSWER}s")
    except KubectlError as error:
        advice = "Check the endpoint with quorum.kubeadm.verify, or move to a new one with quorum.kubeadm.change_endpoint."
        raise Refused(f"The Service kubernetes stays as it is, because this cluster does not answer at {place}: {error}\n{advice}") from None


def point_at(kubectl: Kubectl, live: Objects, places: Sequence[Target], check_mode: bool) -> bool:
    """Return whether anything changed."""
    objects = known.api_objects([address for address, _port in places], places[0][1])
    differing = [wanted for which, wanted in objects.items() if targets(live.get(which, {})) != targets(wanted)]
    for place in places:
        if not check_mode and place not in targets(live.get(OWN_SLICE, {})):
            _require_answer(kubectl, known.host_port(*place))
    if differing:
        apply(kubectl, differing, check_mode)
    return bool(differing)


def is_reconciled(live: Objects, servers: int) -> bool:
    """Whether that many API servers have listed themselves. Only they write a single subset."""
    endpoints, listed = live.get(ENDPOINTS, {}), targets(live.get(SLICE, {}))
    return len(endpoints.get("subsets", [])) == 1 and listed == targets(endpoints) and len(listed) >= max(servers, 1)


def release(kubectl: Kubectl, live: Objects, servers: int, check_mode: bool) -> bool:
    """Take the endpoint out of the Service, but only once all API servers are in it. Return whether anything changed."""
    if OWN_SLICE not in live or not (check_mode or wait_until(lambda: is_reconciled(known.read(kubectl), servers), kubectl.deadline.anew(RECONCILED), PAUSE)):
        return False
    kubectl.within()("delete", *OWN_SLICE.arguments, "--ignore-not-found", *dry_run(check_mode))
    return True
