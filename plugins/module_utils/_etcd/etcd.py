# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask etcd about its members, remove one, and move the leadership, through its JSON gateway: a node needs no etcdctl for that."""

from __future__ import annotations

import re
import ssl
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable, Iterable, Mapping, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import client_context, was_cut
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, T, attempts, retrying
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd_gateway
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_CLIENTS, ETCD_PEERS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    API_SERVER_MANIFEST,
    ETCD_MANIFEST,
    PKI,
    flag,
    located,
    url_host,
)

ETCD_PKI = f"{PKI}/etcd"
CLIENT_CERTIFICATE = f"{ETCD_PKI}/healthcheck-client.crt"
CLIENT_KEY = f"{ETCD_PKI}/healthcheck-client.key"
CLIENT_URLS_ANNOTATION = "kubeadm.kubernetes.io/etcd.advertise-client-urls"
# Seconds for which a question is repeated after a restart, an election or a change of the members; and after a closed connection, where etcd may be broken.
PATIENCE, CUT = 20.0, 3.0
PAUSE = 0.5
# By "unhealthy cluster" etcd refuses a change of its members within five seconds after one has connected.
_PASSING = re.compile(r"timed out|Connection refused|answers 50[234]|leader changed|no leader|unhealthy cluster|too many requests")

Ask = etcd_gateway.Ask
EtcdError = etcd_gateway.EtcdError
asker_with = etcd_gateway.asker_with


class Status(TypedDict):
    """What a member tells of itself; bytes. None where it does not answer."""

    version: str | None
    db_size: int | None
    """What its database takes on the disk."""
    db_in_use: int | None
    """What of that holds data; the rest a defragmentation gives back."""
    quota: int | None
    """The size from which on it takes no more writes; None before etcd 3.6, which does not tell it, and without a quota."""
    leader: bool


class Member(Status):
    """A member of the etcd cluster."""

    name: str
    id: str
    peer_urls: list[str]
    client_urls: list[str]
    learner: bool
    healthy: bool
    alarms: list[str]
    """NOSPACE or CORRUPT."""


NO_STATUS = Status(version=None, db_size=None, db_in_use=None, quota=None, leader=False)


def client(root: Path = Path("/")) -> ssl.SSLContext:
    """Return what connects to etcd, with the certificate that kubeadm made for the health checks on this node."""
    return client_context(located(root, f"{ETCD_PKI}/ca.crt"), located(root, CLIENT_CERTIFICATE), located(root, CLIENT_KEY))


def asker(root: Path = Path("/"), timeout: float = 3.0) -> Ask:
    """Return what asks etcd."""
    return asker_with(client(root), timeout)


def may_pass(error: Exception) -> bool:
    """Tell whether an error is one that a restart or an election causes."""
    return was_cut(error) or bool(_PASSING.search(str(error)))


def patiently(call: Callable[[], T], sleep: Callable[[float], None] | None = None) -> T:
    """Return the result of a call to etcd that is safe to repeat, and repeat it while its error may pass."""
    return retrying(call, may_pass, Deadline(PATIENCE), PAUSE, sleep)


def patient(ask: Ask) -> Ask:
    """Repeat each question in that way. Only for members that have to answer: one that is down would take all the time."""
    return lambda url, body: patiently(lambda: ask(url, body))


def parse_members(answer: Mapping[str, Any]) -> list[Member]:
    """Read the answer to `member list`; a member that never started has no name and no client URL."""
    return sorted(
        (
            Member(
                name=member.get("name", ""),
                id=format(int(member["ID"]), "x"),
                peer_urls=list(member.get("peerURLs", [])),
                client_urls=list(member.get("clientURLs", [])),
                learner=bool(member.get("isLearner", False)),
                healthy=False,
                alarms=[],
                **NO_STATUS,
            )
            for member in answer.get("members", [])
        ),
        key=lambda member: (member["name"], member["id"]),
    )


def parse_status(answer: Mapping[str, Any]) -> Status:
    """Read the answer to `endpoint status` (StatusResponse in api/etcdserverpb/rpc.proto); numbers are texts there, and 0 is left out."""
    return Status(
        version=answer.get("version"),
        db_size=int(answer.get("dbSize", 0)),
        db_in_use=int(answer.get("dbSizeInUse", 0)),
        quota=int(answer.get("dbSizeQuota", 0)) or None,
        leader=bool(answer.get("leader")) and answer["leader"] == answer.get("header", {}).get("member_id"),
    )


def parse_alarms(answer: Mapping[str, Any]) -> dict[str, list[str]]:
    """Read the answer to `alarm list`: the alarms of each member, by its id."""
    alarms: dict[str, list[str]] = {}
    for alarm in answer.get("alarms", []):
        alarms.setdefault(format(int(alarm.get("memberID", 0)), "x"), []).append(alarm["alarm"])
    return alarms


def _first_answer(ask: Ask, endpoints: Sequence[str], path: str, body: Mapping[str, Any]) -> Any:
    problems = []
    for endpoint in endpoints:
        try:
            return ask(endpoint.rstrip("/") + path, body)
        except EtcdError as error:
            problems.append(str(error))
    raise EtcdError("; ".join(problems) or "no etcd member is known")


def list_members(ask: Ask, endpoints: Sequence[str]) -> list[Member]:
    """Return the members as the first endpoint that answers knows them, without asking after their health."""
    return parse_members(_first_answer(ask, endpoints, "/v3/cluster/member/list", {}))


def is_healthy(ask: Ask, urls: Sequence[str]) -> bool:
    """Tell whether the member with these client URLs serves."""
    for url in urls:
        try:
            return str(ask(url.rstrip("/") + "/health", None).get("health")).lower() == "true"
        except (EtcdError, AttributeError):
            continue
    return False


def first_healthy(ask: Ask, urls: Sequence[str]) -> str:
    """Return the first of these client URLs whose member serves; raise EtcdError if there is none."""
    for _attempt in attempts(Deadline(PATIENCE), PAUSE):
        for url in urls:
            if is_healthy(ask, [url]):
                return url
    raise EtcdError(f"none of {', '.join(urls)} is healthy")


def with_health(ask: Ask, members: Iterable[Member]) -> list[Member]:
    """Ask every member for its health, all at once."""

    def healthy(member: Member) -> bool:
        return is_healthy(ask, member["client_urls"])

    found = list(members)
    with ThreadPoolExecutor(max_workers=8) as side_by_side:
        return [Member({**member, "healthy": health}) for member, health in zip(found, side_by_side.map(healthy, found))]


def status(ask: Ask, endpoints: Sequence[str]) -> Status:
    """Return what the member at these endpoints tells of itself."""
    return parse_status(_first_answer(ask, endpoints, "/v3/maintenance/status", {}))


def with_status(ask: Ask, endpoints: Sequence[str], members: Iterable[Member]) -> list[Member]:
    """Ask every member for its health and its database, all at once, and one of the endpoints for all alarms."""

    def told(member: Member) -> Status:
        try:
            return status(ask, member["client_urls"])
        except EtcdError:
            return NO_STATUS

    found = with_health(ask, members)
    alarms = parse_alarms(_first_answer(ask, endpoints, "/v3/maintenance/alarm", {"action": "GET"}))
    with ThreadPoolExecutor(max_workers=8) as side_by_side:
        return [Member(**{**member, **own, "alarms": alarms.get(member["id"], [])}) for member, own in zip(found, side_by_side.map(told, found))]


def read_members(ask: Ask, endpoints: Sequence[str]) -> list[Member]:
    """Return the members with their status. One late answer is no fault: ask up to three times after a timeout, or while a voter answers only in part."""

    def read() -> list[Member]:
        return retrying(lambda: with_status(ask, endpoints, list_members(ask, endpoints)), was_cut, Deadline(CUT), PAUSE)

    for _attempt in range(2):
        try:
            members = read()
        except EtcdError as error:
            if "timed out" not in str(error):
                raise
        else:
            if all(member["learner"] or member["healthy"] == bool(member["db_size"]) for member in members):
                return members
    return read()


def compact(ask: Ask, url: str, revision: int | str) -> None:
    """Drop the history before a revision. Each member does so in the background, and answers when it has finished, even if another one was asked first."""
    try:
        ask(f"{url}/v3/kv/compaction", {"revision": revision, "physical": True})
    except EtcdError as error:
        if "has been compacted" not in str(error):
            raise


def defragment(ask: Ask, endpoints: Sequence[str]) -> None:
    """Let the member at these endpoints write its database anew, without what is not in use. It answers nobody meanwhile, for seconds."""
    _first_answer(ask, endpoints[:1], "/v3/maintenance/defragment", {})


def disarm(ask: Ask, endpoints: Sequence[str], alarm: str) -> bool:
    """Take back an alarm of the member at these endpoints; tell whether it had raised it."""
    answer = _first_answer(ask, endpoints, "/v3/maintenance/alarm", {"action": "GET"})
    own = _first_answer(ask, endpoints, "/v3/maintenance/status", {})["header"]["member_id"]
    if alarm not in parse_alarms(answer).get(format(int(own), "x"), []):
        return False
    _first_answer(ask, endpoints, "/v3/maintenance/alarm", {"action": "DEACTIVATE", "memberID": own, "alarm": alarm})
    return True


def remove(ask: Ask, endpoints: Sequence[str], member: Member) -> None:
    """Remove a member."""
    _first_answer(ask, endpoints, "/v3/cluster/member/remove", {"ID": str(int(member["id"], 16))})


def add_learner(ask: Ask, endpoints: Sequence[str], peer_url: str) -> None:
    """Add a member without a vote, so that the quorum does not depend on its start."""
    _first_answer(ask, endpoints, "/v3/cluster/member/add", {"peerURLs": [peer_url], "isLearner": True})


def update(ask: Ask, endpoints: Sequence[str], member: Member, peer_urls: Sequence[str]) -> None:
    """Give a member other peer URLs."""
    _first_answer(ask, endpoints, "/v3/cluster/member/update", {"ID": str(int(member["id"], 16)), "peerURLs": list(peer_urls)})


def promote(ask: Ask, endpoints: Sequence[str], member: Member) -> None:
    """Give a learner its vote; etcd refuses until it has caught up."""
    _first_answer(ask, endpoints, "/v3/cluster/member/promote", {"ID": str(int(member["id"], 16))})


def transfer_leadership(ask: Ask, leader: Member, target: Member) -> None:
    """Let another voter lead. Only the leader itself does so (etcdserver/api/v3rpc/maintenance.go, MoveLeader)."""
    _first_answer(ask, leader["client_urls"], "/v3/maintenance/transfer-leadership", {"targetID": str(int(target["id"], 16))})


def remove_member(ask: Ask, endpoints: Sequence[str], peer_url: str) -> str | None:
    """Remove the member with this peer URL; return its id, or None when there is none."""
    members = list_members(ask, endpoints)
    gone = next((member for member in members if peer_url in member["peer_urls"]), None)
    if gone is None:
        return None
    if len(members) == 1:
        raise EtcdError(f"{peer_url} is the only member of etcd: removing it would destroy the cluster")
    remove(ask, endpoints, gone)
    return gone["id"]


def local_endpoints(root: Path = Path("/")) -> list[str]:
    """Return where the etcd member of this node is asked; nothing where kubeadm runs none."""
    manifest = root / ETCD_MANIFEST
    if not manifest.exists():
        return []
    return (flag(manifest.read_text(encoding="utf-8", errors="replace"), "advertise-client-urls") or f"https://127.0.0.1:{ETCD_CLIENTS}").split(",")


def leaving_members(members: Iterable[Member], name: str | None, address: str | None, living: bool = False) -> list[Member]:
    """Return the members of a machine that is gone, by its name or its address, or that leaves, living; raise EtcdError when one must not be removed."""
    known = list(members)
    peer_url = f"https://{url_host(address)}:{ETCD_PEERS}" if address else None
    gone = [member for member in known if (name and member["name"] == name) or peer_url in member["peer_urls"]]
    for member in gone:
        if member["healthy"] and not living:
            raise EtcdError(
                f"member {member['name']} ({', '.join(member['peer_urls'])}) is healthy: its machine is still running. "
                "Remove that node from the cluster first, or give the new machine another name and address"
            )
    voters = [member for member in known if not member["learner"] and member not in gone]
    healthy = [member for member in voters if member["healthy"]]
    if gone and len(healthy) <= len(voters) // 2:
        missing = ", ".join(f"{member['name'] or member['id']} ({', '.join(member['peer_urls'])})" for member in voters if not member["healthy"])
        raise EtcdError(
            f"without it etcd would have {len(healthy)} healthy of {len(voters)} voting members, and no majority"
            + (f": bring back {missing} first" if missing else "")
        )
    return gone


def client_urls(pods: Iterable[Mapping[str, Any]]) -> list[str]:
    """Return the client URLs that kubeadm writes on etcd's pods."""
    urls = []
    for pod in pods:
        urls += [url for url in pod["metadata"].get("annotations", {}).get(CLIENT_URLS_ANNOTATION, "").split(",") if url]
    return urls


def forget_own_member(root: Path, advertise_address: str | None, kubectl: Kubectl, make_asker: Callable[[Path], Ask] = asker) -> str | None:
    """Remove from etcd what a half-done join of this node added; return the member's id, or None when it added nothing.

    kubeadm would take the old member for the new one, and a member whose data are gone stops for good.
    """
    manifest = root / API_SERVER_MANIFEST
    # The address that the join took, not one that was corrected since.
    address = (flag(manifest.read_text(encoding="utf-8", errors="replace"), "advertise-address") if manifest.exists() else None) or advertise_address
    if not address or not (root / CLIENT_CERTIFICATE).exists() or not (root / ADMIN_KUBECONFIG).exists():
        return None  # kubeadm had not come so far as to speak to etcd
    host = url_host(address)
    pods = kubectl.objects("--namespace", "kube-system", "get", "pods", "--selector", "component=etcd,tier=control-plane")
    others = [url for url in client_urls(pods) if url != f"https://{host}:{ETCD_CLIENTS}"]
    ask, peer_url = make_asker(root), f"https://{host}:{ETCD_PEERS}"
    if not (root / ETCD_MANIFEST).exists():
        for member in with_health(ask, (one for one in patiently(lambda: list_members(ask, others)) if peer_url in one["peer_urls"])):
            if member["healthy"]:
                raise EtcdError(
                    f"the member at {peer_url}, {member['name']}, is healthy, and no etcd runs on this node: it belongs to another machine. "
                    "Correct advertise_address"
                )
    return patiently(lambda: remove_member(ask, others, peer_url))
