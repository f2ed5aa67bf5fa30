# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prove that an API server answers its clients after a change as it did before: docs/design/maintenance.md."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Callable, NamedTuple, TypedDict
from urllib.parse import quote

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer, read_api_server, read_node_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import credentials
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.client import Credential, Reply, Request, ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import ADMINISTRATOR, OLDER_TOKEN, TOKEN_REQUEST

# It has the private keys of admin.conf and of the kubelet, and has to outlast a reboot and a killed run.
RECORD = "var/lib/quorum-kubeadm/answers-before-visit.json"
WHO = "asks who it is"
WHO_AM_I = Request("/apis/authentication.k8s.io/v1/selfsubjectreviews", "POST", {"apiVersion": "authentication.k8s.io/v1", "kind": "SelfSubjectReview"})
DIFFERS = "does not answer its clients as before"
NEW_TOKEN = "a token that it issues now"
REACHES_KUBELET, CREATES_POD, READS_API = "reaches the kubelet, as for logs", "creates a pod like kube-proxy's in a dry run", "reads the API "
NEW_POD = {
    "metadata": {"generateName": "quorum-dry-run-"},
    "spec": {"hostNetwork": True, "automountServiceAccountToken": True, "containers": [{"name": "pause", "image": "registry.k8s.io/pause"}]},
}
APIS = "/apis/apiregistration.k8s.io/v1/apiservices"
# The others are those of custom resources.
BUILT_IN_AND_AGGREGATED = Request(f"{APIS}?labelSelector=kube-aggregator.kubernetes.io/automanaged!%3Dtrue")
# Seconds for which a wrong answer is asked for again, and for which one is that load can explain.
WRONG, PASSING = 3.0, 60.0
PAUSE = 0.5


class Baseline(TypedDict):
    """What an unchanged API server has answered."""

    node: str
    credentials: dict[str, Credential]
    answers: dict[str, dict[str, str]]
    """By credential and by question."""
    peers: list[str]
    """The addresses of the other control planes."""


class Difference(NamedTuple):
    """A request that is not answered as before."""

    client: str
    question: str
    before: str
    now: Reply

    @property
    def may_pass(self) -> bool:
        """Whether waiting may help. An aggregated API learns of a new front proxy CA by a watch, which a restart has interrupted."""
        return self.now.is_passing or (self.question.startswith(READS_API) and self.now.status in (401, 403))

    def __str__(self) -> str:
        return f"{self.client} {self.question}: {_meaning(self.now) if self.now.succeeded else self.now} (before: {self.before})"


class Harmful(NotUp):
    """An API server does not serve its clients as it did. It is taken back like one that does not start."""


def questions(client: str, node: str, known: Iterable[str] = ()) -> dict[str, Request]:
    """Return the requests of a client. What it may not do is asked too, since that has to stay so. The `known` questions name the cluster's APIs."""
    lease = f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{node}?dryRun=All"
    of_all = {WHO: WHO_AM_I, f"reads the Node {node}": Request(f"/api/v1/nodes/{node}"), "writes a Lease in a dry run": Request(lease, "PATCH", {})}
    of_administrator = {
        "lists Secrets": Request("/api/v1/secrets?limit=1"),
        "lists Deployments": Request("/apis/apps/v1/deployments?limit=1"),
        "lists EndpointSlices": Request("/apis/discovery.k8s.io/v1/endpointslices?limit=1"),
        REACHES_KUBELET: Request(f"/api/v1/nodes/{node}/proxy/healthz"),
        # Last, because one that hangs ends the connection.
        **{one: Request(f"/apis/{one.removeprefix(READS_API)}") for one in known if one.startswith(READS_API)},
        CREATES_POD: Request("/api/v1/namespaces/kube-system/pods?dryRun=All", "POST", NEW_POD),
    }
    # A pod's permissions are its own, and its requests are its owner's matter.
    return {WHO: WHO_AM_I} if client == credentials.POD else {**of_all, **(of_administrator if client == ADMINISTRATOR else {})}


def _of_apis(services: Reply) -> list[str]:
    """Return a question for each stable and each aggregated API. An upgrade may remove the others."""
    specs = sorted((one["spec"] for one in services.content.get("items", [])), key=lambda one: bool(one.get("service")))
    staying = [one for one in specs if one.get("service") or (one.get("group") and re.fullmatch(r"v\d+", one["version"]))]
    return [f"{READS_API}{one['group']}/{one['version']}" for one in staying]


def _needs_pods(question: str) -> bool:
    """Tell whether a webhook or an aggregated API may answer it. A drain or a reboot interrupts those for an unknown time."""
    return question.startswith((CREATES_POD, READS_API))


def _meaning(reply: Reply) -> str:
    """Return the part of a reply that has to stay the same."""
    if not reply.succeeded:
        return "forbidden" if reply.status == 403 else str(reply.status)
    if reply.content.get("kind") == "SelfSubjectReview":
        user = reply.content["status"]["userInfo"]
        return str(user["username"])
    if reply.content.get("kind") == "Pod" and not any("projected" in one for one in reply.content["spec"].get("volumes", [])):
        return "it gets no token"
    return f"UID {reply.content['metadata']['uid']}" if reply.content.get("kind") == "Node" else "success"


def _has_to_stay(question: str, reply: Reply) -> bool:
    """What did not work before is no reason to stop, and may be what the change mends."""
    return _meaning(reply) == "success" if _needs_pods(question) else reply.succeeded or reply.status == 403


def _answers(server: ApiServer, credential: Credential, asked: Mapping[str, Request]) -> dict[str, Reply]:
    return dict(zip(asked, ask(server, credential, *asked.values())))


def _take(server: ApiServer, node: str, clients: dict[str, Credential], root: Path) -> Baseline | None:
    """Return nothing unless the server answers every client."""
    nodes, apis = ask(server, clients[ADMINISTRATOR], Request(f"/api/v1/nodes?labelSelector={quote(CONTROL_PLANE_LABEL)}"), BUILT_IN_AND_AGGREGATED)
    if not nodes.succeeded:
        return None
    clients.update(credentials.of_pods(server, clients[ADMINISTRATOR], root))
    replies = {client: _answers(server, credential, questions(client, node, _of_apis(apis))) for client, credential in clients.items()}
    if any(found[WHO].is_passing for found in replies.values()):
        return None
    answers = {
        client: {question: _meaning(reply) for question, reply in found.items() if _has_to_stay(question, reply)}
        for client, found in replies.items()
        if found[WHO].succeeded
    }
    others = [one for one in map(parse_node, nodes.content["items"]) if one["name"] != node and one["ready"] and one["addresses"]]
    return Baseline(node=node, credentials=clients, answers=answers, peers=[one["addresses"][0] for one in others])


def take(root: Path, addresses: Sequence[str] = ()) -> Baseline | None:
    """Ask the first API server that answers, of these and this node's own."""
    own, node, clients = read_api_server(root), read_node_name(root), credentials.of_kubeconfigs(root)
    if not (own and node and ADMINISTRATOR in clients and credentials.is_in_use(clients[ADMINISTRATOR])):
        return None
    for _attempt in attempts(Deadline(PASSING / 4), PAUSE):
        for address in (*addresses, own.address):
            if baseline := _take(ApiServer(address, own.port), node, dict(clients), root):
                return baseline
    return None


def recorded(root: Path) -> Baseline | None:
    """Return what was recorded for this node's visit."""
    baseline: Baseline | None = step_records.load(root / RECORD)
    return baseline


def record(root: Path) -> bool:
    """Record the answers before a visit; return whether there are any.

    After a visit that has not ended, this node's API server may have the harmful change. Another one is asked then, or the earlier record stays.
    """
    earlier = recorded(root)
    if earlier and not earlier["peers"] and credentials.is_in_use(earlier["credentials"].get(OLDER_TOKEN, earlier["credentials"][ADMINISTRATOR])):
        return True
    if baseline := take(root, earlier["peers"] if earlier else ()):
        (root / RECORD).parent.mkdir(mode=0o755, parents=True, exist_ok=True)
        step_records.store(root / RECORD, baseline)
    return bool(baseline or earlier)


def forget(root: Path) -> None:
    """Delete the record, after the visit has passed."""
    step_records.clear(root / RECORD)


def _compared(server: ApiServer, baseline: Baseline) -> Iterator[Difference]:
    for client, before in baseline["answers"].items():
        if credentials.is_in_use(baseline["credentials"][client]):
            now = _answers(server, baseline["credentials"][client], questions(client, baseline["node"], before))
            yield from (Difference(client, question, answer, now[question]) for question, answer in before.items() if _meaning(now[question]) != answer)


def _has_another_cause(difference: Difference, peers: Sequence[ApiServer], baseline: Baseline) -> bool:
    """Tell whether the cluster has changed and not this server: a permission was withdrawn, a pod was deleted, a webhook is down."""
    client, question, before, now = difference
    if question == REACHES_KUBELET:
        # All servers ask the same kubelet, which the visit may have changed.
        return False
    if _needs_pods(question) and now.is_passing:
        return True
    elsewhere = {_meaning(ask(peer, baseline["credentials"][client], questions(client, baseline["node"], [question])[question])[0]) for peer in peers}
    # The only control plane is cordoned, and may have had the webhook's only pod.
    return (_meaning(now) in elsewhere and before not in elsewhere) or (not peers and "failed calling webhook" in str(now))


def _of_new_token(server: ApiServer, peers: Sequence[ApiServer], baseline: Baseline) -> Iterator[Difference]:
    """A token that one server issues is sent to all, also to those that have not changed yet."""
    administrator, before = baseline["credentials"][ADMINISTRATOR], baseline["answers"].get(OLDER_TOKEN)
    if not before or not credentials.is_in_use(administrator):
        return
    (issued,) = ask(server, administrator, TOKEN_REQUEST)
    if not issued.succeeded:
        yield Difference(ADMINISTRATOR, "requests a token", "success", issued)
        return
    token = credentials.with_token(baseline["credentials"][OLDER_TOKEN], issued.content["status"]["token"])
    for asked in (server, *peers):
        (reply,) = ask(asked, token, WHO_AM_I)
        if not reply.succeeded and (asked == server or reply.status == 401):
            yield Difference(NEW_TOKEN, WHO if asked == server else f"is sent to the API server at {asked.address}", "success", reply)


def differences(server: ApiServer, baseline: Baseline, port: int) -> list[Difference]:
    """Ask a server once. `port` is that of the other control planes."""
    peers = [ApiServer(address, port) for address in baseline["peers"]]
    own = [one for one in _compared(server, baseline) if not _has_another_cause(one, peers, baseline)]
    return own or list(_of_new_token(server, peers, baseline))


def described(found: Sequence[Difference]) -> str:
    """Return a line with the first difference of each client."""
    first: Mapping[str, Difference] = {one.client: one for one in reversed(found)}
    return "".join(f"\n- {one}" for one in reversed(list(first.values())))


def lasting(look: Callable[[], list[Difference]], sleep: Callable[[float], None] | None = None, clock: Callable[[], float] | None = None) -> list[Difference]:
    """Return the differences that do not go away. No single answer decides."""
    wrong = None
    for _attempt in attempts(Deadline(PASSING, clock), PAUSE, sleep):
        found = look()
        wrong = (wrong or Deadline(WRONG, clock)) if any(not one.may_pass for one in found) else None
        if not found or (wrong and not wrong.left):
            break
    return found


def check(root: Path, baseline: Baseline | None = None) -> None:
    """Raise Harmful unless this node's API server answers as in the baseline, by default the recorded one."""
    before, server = baseline or recorded(root), read_api_server(root)
    if before and server and (found := lasting(lambda: differences(server, before, server.port))):
        raise Harmful(f"The API server of {before['node']} is ready, but {DIFFERS}:{described(found)}")
