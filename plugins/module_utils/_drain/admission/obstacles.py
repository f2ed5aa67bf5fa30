# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the pods that a drain could not evict or not replace, and the objects that could not be written."""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import cache, partial
from typing import Callable, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission import kubeadm_objects, pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.dry_run import Api, Request, path_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.kubeadm_objects import Write
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhook_loss import ServedWebhooks
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.admission.webhooks import Webhook
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.node_drain import identity, is_ready, leaves
from ansible_collections.quorum.kubeadm.plugins.module_utils._drain.placement import Placement
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, LEASE
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import KubernetesObject

SIDE_BY_SIDE = 8
# The search ends after so many failed calls of webhooks: each may have cost a timeout.
ENOUGH = 24
SHOWN = 5


class Obstacle(TypedDict):
    """One thing that would fail. It is not `certain` if the real request may still succeed."""

    subject: str
    problem: str
    advice: str
    certain: bool
    pods: list[str]


def _objections(api: Api, subject: str, effect: str, requests: Iterable[Request], names: list[str]) -> list[Obstacle]:
    """The first that is certain, with those before it."""
    found = []
    for said in filter(None, map(api.dry_run, requests)):
        is_dead = "failed calling webhook" in said.message
        advice = "repair the webhook, or delete its configuration if it is a leftover" if is_dead else "correct that, or exempt it from the rule"
        problem = f"{effect.format('would' if said.certain else 'may')}. The API server says: {said.message.rstrip('.')}"
        found.append(Obstacle(subject=subject, problem=problem, advice=advice, certain=said.certain, pods=names))
        if said.certain:
            break
    return found


def _of_workload(api: Api, pod: KubernetesObject, names: list[str]) -> list[Obstacle]:
    subject, new = pods.workload_name(pod), pods.replacement(api, pod)
    found = _objections(api, subject, "pods {} not leave their node", pods.leaving(pod), names)
    found += _objections(api, subject, "evicted pods {} not be replaced", [new, pods.binding(pod)] if new else [], names)
    # A pod that is not ready may lack them already, and an operator may create them with the pod.
    for kind, name in dict.fromkeys(pods.required_objects(new.target)) if new and new.user and is_ready(pod) else ():
        if api.get(path_of("v1", f"{kind.lower()}s", pod["metadata"]["namespace"], name), metadata_only=True) is None:
            problem = f"new pods would not start, because {kind} {name} does not exist"
            found.append(Obstacle(subject=subject, problem=problem, advice="create it again", certain=True, pods=names))
    return found


def _of_claim(api: Api, namespace: str, name: str, pod: str) -> list[Obstacle]:
    claim = api.get(path_of("v1", "persistentvolumeclaims", namespace, name), metadata_only=True)
    if claim and not claim["metadata"].get("deletionTimestamp"):
        return []
    problem = f"was deleted, and lasts only while a pod uses it: evicting {pod} may delete the volume's data"
    advice = "copy the data, or set the PersistentVolume's reclaim policy to Retain; then delete the pod yourself"
    return [Obstacle(subject=f"PersistentVolumeClaim {namespace}/{name}", problem=problem, advice=advice, certain=True, pods=[pod])]


def _lost(webhook: Webhook, node: str, needed: str, certain: bool) -> Obstacle:
    return Obstacle(
        subject=f"webhook {webhook['name']} of {webhook['kind']} {webhook['configuration']}",
        problem=f"fails closed, and the drain of {node} would evict its last pod. It {'has' if certain else 'may have'} to admit {needed}",
        advice="run a replica on another node, or exempt that by the webhook's selectors",
        certain=certain,
        pods=[endpoint["pod"] for endpoint in webhook["endpoints"]],
    )


def _of_webhooks(
    served: ServedWebhooks, node: KubernetesObject, evicted: Sequence[KubernetesObject], nodes: Sequence[KubernetesObject], writes: Sequence[Write]
) -> Iterator[Obstacle]:
    """Pods of webhooks that can move are evicted one at a time (see drain_guard.py); the others are gone for the whole visit."""
    name, serving = node["metadata"]["name"], served.pods
    own = {str(identity(pod)): pod for pod in evicted if str(identity(pod)) in serving}
    placement = Placement(nodes)
    stranded = {key for key, pod in own.items() if not any(placement.destinations(placement.needs(pod)))}
    for key in own:
        stuck = served.deadlocked({key, *stranded})
        needed = "its own new pods" if len({one["service"] for one in stuck}) == 1 else "the new pods of another webhook that has to admit its own"
        yield from (_lost(one, name, needed, not one["conditional"]) for one in stuck)
    lease = {"metadata": {"namespace": kubeadm_objects.SYSTEM, "name": LEASE}}
    during = [
        (f"the uncordon of {name}", Request("UPDATE", "v1", "nodes", node)),
        ("the Lease of the procedure", Request("UPDATE", "coordination.k8s.io/v1", "leases", lease)),
        *((f"the eviction of {identity(pod)}", request) for pod in evicted for request in pods.leaving(pod)),
        *(writes if CONTROL_PLANE_LABEL in node["metadata"].get("labels", {}) else ()),
    ]
    for one in served.down(stranded):
        for subject in [subject for subject, request in during if served.intercepts(one, request)][:1]:
            yield _lost(one, name, f"{subject}, and no other node can run it", not one["conditional"])


def evicted_from(api: Api, node: str) -> list[KubernetesObject]:
    """Return the pods that a drain evicts."""
    return [pod for pod in api.items(f"/api/v1/pods?fieldSelector=spec.nodeName={node}") if leaves(pod) and not pod["metadata"].get("deletionTimestamp")]


def find_obstacles(
    api: Api,
    served: ServedWebhooks,
    read_nodes: Callable[[], Sequence[KubernetesObject]],
    drained: Iterable[str],
    writes: Sequence[Write] = (),
    exhaustive: bool = False,
) -> list[Obstacle]:
    """Try the writes, and the eviction and replacement of one pod of each workload on the drained nodes."""
    found: list[Obstacle] = []
    nodes, with_webhooks = cache(read_nodes), set(served.pods.values())
    alike: dict[Hashable, list[str]] = {}
    questions: list[Callable[[], list[Obstacle]]] = []
    for name in drained:
        evicted = sorted(evicted_from(api, name), key=is_ready, reverse=True)
        for pod in evicted:
            names = alike.setdefault(pods.likeness(pod), [])
            questions += [] if names else [partial(_of_workload, api, pod, names)]
            names.append(str(identity(pod)))
            questions += [partial(_of_claim, api, pod["metadata"]["namespace"], claim, names[-1]) for claim in pods.claims(pod)]
        for node in [one for one in nodes() if one["metadata"]["name"] == name] if name in with_webhooks else ():
            found += _of_webhooks(served, node, evicted, nodes(), writes)
    for subject in dict(writes):
        questions.append(partial(_objections, api, subject, "{} not be admitted", [request for other, request in writes if other == subject], []))
    with ThreadPoolExecutor(SIDE_BY_SIDE) as side_by_side:
        for answer in side_by_side.map(lambda question: question(), questions):
            found += answer
            if not exhaustive and sum("failed calling webhook" in one["problem"] for one in found) >= ENOUGH:
                side_by_side.shutdown(cancel_futures=True)
                break
    for one in found:
        one["advice"] += "".join(f" ({name})" for name in served.configurations(one["problem"]))
    return found


def grouped(obstacles: Iterable[Obstacle]) -> list[tuple[str, str, str]]:
    """Return subjects, problem and advice, once for all that have the same problem."""
    subjects: dict[tuple[str, str], dict[str, None]] = {}
    for one in obstacles:
        subjects.setdefault((one["problem"], one["advice"]), {})[one["subject"]] = None
    return [(", ".join(list(names)[:SHOWN]) + (" and others" if len(names) > SHOWN else ""), *said) for said, names in subjects.items()]
