# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read a host's metrics. Each collector finds out whether it applies, so nothing has to be configured when a host's part in the cluster changes."""

from __future__ import annotations

import json
import logging
import re
from concurrent.futures import Future, ThreadPoolExecutor, wait
from datetime import datetime
from pathlib import Path
from typing import Any, Callable, Iterable, Iterator, Mapping, Sequence
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._backup import scheduled_snapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.proofs import read_proofs
from ansible_collections.quorum.kubeadm.plugins.module_utils._backup.uploads import status
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result, Runner, run
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import SELF_SIGNED
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import read_certificates, read_given
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.renewal.status import read_renewal
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import haproxy_socket, proxy_status
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding import forwarder_facts
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import get_once
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import administrators_context, why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import BORROWER, FAILED, LEASE, PROCEDURE
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics.exposition import Sample
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ADMIN_KUBECONFIG, kubeconfig_server, read_api_server

# Seconds for one request, and for all collectors together. The scrape configuration allows nine.
ANSWER, DEADLINE = 2.0, 7.0
ALARMS = ("NOSPACE", "CORRUPT")
# In api_servers, one late answer marks a server as down.
BACKEND = "usable_api_servers"
Collector = Callable[[Path], Iterable[Sample]]


def _run(argv: Sequence[str], stdin: str | None = None) -> Result:
    return run(argv, stdin, timeout=DEADLINE)


def _seconds(timestamp: str | None) -> float:
    return datetime.fromisoformat(timestamp.replace("Z", "+00:00")).timestamp() if timestamp else 0


def _is_managed(daemon: str, root: Path) -> bool:
    return (root / f"etc/systemd/system/{daemon}.service.d/quorum-kubeadm.conf").exists()


def keepalived(root: Path, runner: Runner = _run) -> Iterator[Sample]:
    if not _is_managed("keepalived", root):
        return
    yield Sample("proxy_up", runner(["systemctl", "is-active", "keepalived.service"]).rc == 0, {"daemon": "keepalived"})
    own = runner(["ip", "-json", "address"]).stdout
    for address in re.findall(r"(?m)^ *([0-9a-fA-F.:]+)\S* dev ", (root / "etc/keepalived/keepalived.conf").read_text(encoding="utf-8")):
        yield Sample("vip_held", proxy_status.holds(own, address), {"address": address})


def haproxy(root: Path, ask: Callable[[str], str] = haproxy_socket.ask) -> Iterator[Sample]:
    if not _is_managed("haproxy", root):
        return
    try:
        servers = proxy_status.with_paths(*(proxy_status.backends(ask(f"show stat {name} 4 -1")) for name in (BACKEND, proxy_status.REACHABLE)))
    except OSError:
        servers = []
    yield Sample("proxy_up", bool(servers), {"daemon": "haproxy"})
    yield from (Sample("proxy_server_up", server["up"], {"server": server["name"]}) for server in servers)


def forwarder(root: Path) -> Iterator[Sample]:
    if found := forwarder_facts.read_forwarder(root):
        for port in (str(one["port"]) for one in found["ports"]):
            states = (found["running"] or {}).get(port, {}).values()
            # A drained node passes its check, and serves if no other does.
            yield Sample("forwarded_servers_up", sum(state in ("UP", "DRAIN") for state in states), {"port": port})


def _is_control_plane(root: Path) -> bool:
    """Also while its manifests are moved away. People copy admin.conf to workers, but not this file."""
    return (root / "etc/kubernetes/controller-manager.conf").exists()


def api_server(root: Path) -> Iterator[Sample]:
    if _is_control_plane(root):
        server = read_api_server(root)
        yield Sample("api_server_ready", server is not None and why_not_ready(root, server, 2 * ANSWER) is None)


def endpoint(root: Path) -> Iterator[Sample]:
    if not _is_control_plane(root):
        return
    url = urlsplit(kubeconfig_server((root / ADMIN_KUBECONFIG).read_text(encoding="utf-8")) or "")
    try:
        get_once(str(url.hostname), url.port or 443, "/livez/ping", administrators_context(root), ANSWER)
    except FAILURES:
        yield Sample("endpoint_up", False)
    else:
        yield Sample("endpoint_up", True)


def etcd_samples(ask: etcd.Ask, endpoints: Sequence[str]) -> Iterator[Sample]:
    """From requests that need no quorum. Each control plane reports all members, so a host that cannot be scraped does not count as a lost member."""

    def answer(urls: Sequence[str], path: str) -> Mapping[str, Any]:
        try:
            return ask(f"{urls[0].rstrip('/')}/v3/{path}", {}) if urls else {}
        except etcd.EtcdError:
            return {}

    def has_leader(url: str) -> bool:
        try:
            return str(ask(f"{url.rstrip('/')}/health?{'&'.join(f'exclude={alarm}' for alarm in ALARMS)}", None).get("health")).lower() == "true"
        except etcd.EtcdError:
            return False

    with ThreadPoolExecutor(max_workers=9) as pool:
        lists = pool.map(lambda url: etcd.parse_members(answer([url], "cluster/member/list")), endpoints)
        voters = [member for member in next((members for members in lists if members), []) if not member["learner"]]
        statuses = list(pool.map(lambda member: answer(member["client_urls"], "maintenance/status"), voters))
        if not voters:
            # The JSON gateway may be off, or refuse the certificate. The endpoints need not be all members, so none is reported.
            yield Sample("etcd_has_leader", any(list(pool.map(has_leader, endpoints))))
            return
    yield Sample("etcd_has_leader", any(one.get("leader") for one in statuses))
    for member, one in zip(voters, statuses):
        yield Sample("etcd_member_healthy", bool(one.get("leader")), {"member": member["name"] or member["id"]})
    for alarm in ALARMS if any(statuses) else ():
        yield Sample("etcd_alarm", any(alarm in error for one in statuses for error in one.get("errors", [])), {"alarm": alarm})


def etcd_members(root: Path) -> Iterator[Sample]:
    if elsewhere := read_external(root):
        yield from etcd_samples(etcd.asker_with(external.client(elsewhere, root), ANSWER), elsewhere["endpoints"])
    elif _is_control_plane(root):
        yield from etcd_samples(etcd.asker(root, ANSWER), etcd.local_endpoints(root))


def certificates(root: Path) -> Iterator[Sample]:
    for one in (*read_certificates(root), *read_given(root)):
        # No client verifies a kubelet's self-signed certificate, so its expiry breaks nothing.
        if one["path"] != f"/{SELF_SIGNED}":
            yield Sample("certificate_not_before_timestamp_seconds", _seconds(one["not_before"]), {"certificate": one["name"]})
            yield Sample("certificate_not_after_timestamp_seconds", _seconds(one["not_after"]), {"certificate": one["name"]})


def renewal(root: Path, runner: Runner = _run) -> Iterator[Sample]:
    found = read_renewal(runner, root)
    if found["installed"]:
        yield Sample("renewal_failed", bool(found["problem"]))


def _snapshot_samples(kind: str, last: str | None, due: str | None, failed: bool) -> Iterator[Sample]:
    times = {"snapshot_last_success_timestamp_seconds": last, "snapshot_due_timestamp_seconds": due}
    yield from (Sample(name, _seconds(time), {"kind": kind}) for name, time in times.items() if time)
    yield Sample("snapshot_failed", failed, {"kind": kind})


def snapshots(root: Path, runner: Runner = _run) -> Iterator[Sample]:
    timer = root / "etc/systemd/system" / scheduled_snapshots.TIMER
    if timer.exists():
        local = scheduled_snapshots.read_scheduled(runner, root)
        yield from _snapshot_samples("local", local["last"], local.get("due"), local["failed"])
    proofs = read_proofs(root)
    if "proven" in proofs:
        yield Sample("snapshot_proven_timestamp_seconds", _seconds(proofs["proven"]))
    if proofs:
        yield Sample("snapshot_failed", "failed" in proofs, {"kind": "proof"})
    uploads = status.read_uploads(runner, root)
    if uploads["installed"]:
        yield from _snapshot_samples("uploaded", uploads["last"], uploads["due"], bool(uploads["problem"]))


def lease_samples(lease: Mapping[str, Any]) -> Iterator[Sample]:
    annotations = lease["metadata"].get("annotations", {})
    labels = {"procedure": annotations.get(PROCEDURE, "")}
    # This sample silences an alert during a visit, and `site` and `drill` make none.
    if annotations.get(BORROWER) != labels["procedure"]:
        yield Sample("procedure_failed", FAILED in annotations, labels)
    yield Sample("procedure_last_step_timestamp_seconds", _seconds(lease["spec"].get("renewTime")), labels)


def procedure(root: Path) -> Iterator[Sample]:
    server = read_api_server(root)
    if server:
        path = f"/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/{LEASE}"
        answer = get_once(server.address, server.port, path, administrators_context(root), 2 * ANSWER)
        if answer.status not in (200, 404):
            raise OSError(f"the API server answers {answer.status}")
        yield from lease_samples(json.loads(answer.text)) if answer.status == 200 else ()


COLLECTORS: tuple[Collector, ...] = (keepalived, haproxy, forwarder, api_server, endpoint, etcd_members, certificates, renewal, snapshots, procedure)


class Collection:
    """Runs the collectors side by side. One that fails or hangs costs only its own metrics."""

    def __init__(self, root: Path, collectors: Sequence[Collector] = COLLECTORS, deadline: float = DEADLINE) -> None:
        self._root, self._collectors, self._deadline = root, collectors, deadline
        self._pool = ThreadPoolExecutor(max_workers=len(collectors))
        self._running: dict[str, Future[list[Sample]]] = {}
        self._problems: dict[str, str] = {}

    def samples(self) -> Iterator[Sample]:
        for collector in self._collectors:
            if collector.__name__ not in self._running or self._running[collector.__name__].done():
                self._running[collector.__name__] = self._pool.submit(list, collector(self._root))
        wait(self._running.values(), self._deadline)
        for name, future in self._running.items():
            problem = "timed out" if not future.done() else repr(future.exception()) if future.exception() else ""
            if problem != self._problems.get(name, ""):
                logging.warning("collector %s: %s", name, problem or "works again")
            self._problems[name] = problem
            yield from [] if problem else future.result()
            yield Sample("collector_success", not problem, {"collector": name})
