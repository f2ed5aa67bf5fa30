# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Let components use repaired files: those that are down on all hosts at once, since they may need each other; those that serve on one host at a time."""

from __future__ import annotations

from pathlib import Path
from typing import Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, wait_until
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_CLIENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import back_off, kubelet, kubelet_server, static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import COMPONENTS, ETCD, KUBE_APISERVER, NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.pods import require_startable
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.files.reader import KUBELET, PENDING

# Seconds. A kubelet whose API server waits for etcd needs two minutes to start that etcd (see kubelet_server).
STARTS = static_pods.RESTARTING
READY = static_pods.STARTUP_PROBE
OTHERS = 30.0


def _restart_kubelet(runner: Runner, root: Path) -> None:
    """Also ends every CrashLoopBackOff, which the kubelet keeps in memory."""
    kubelet.restart(runner)
    kubelet.wait_up(READY, runner, root)


def _wait(component: str, logs: set[Path], root: Path) -> None:
    wait_until(lambda: static_pods.processes(component, root) or set(static_pods.log_files(component, root)) - logs, Deadline(STARTS), 0.5)
    static_pods.wait_up(component, [], READY, root)


def start_stopped(runner: Runner, root: Path) -> list[str]:
    """Start what does not serve. Return why something stays down: that may have a second cause, which the next diagnosis finds."""
    present = [one for one in COMPONENTS if static_pods.has(one, root)]
    logs = {one: set(static_pods.log_files(one, root)) for one in present}

    def serves(component: str) -> bool:
        return bool(static_pods.processes(component, root)) and wait_until(lambda: not static_pods.why_unhealthy(component, root), Deadline(5), 0.5)

    down = [one for one in present if not serves(one)]
    # An etcd that runs may only be slow, and still vote. It reads its certificates for each connection, and is restarted in its turn.
    for component in static_pods.outdated(root, [one for one in down if one != ETCD]):
        static_pods.end_unused(component, root)
    if down or KUBELET in text_of(root / PENDING).split():
        _restart_kubelet(runner, root)
    if (root / PENDING).exists():
        step_records.mark(root / PENDING, "pods")
    try:
        if ETCD in down:
            with kubelet_server.elsewhere(runner, root, when=bool(static_pods.processes(KUBE_APISERVER, root)) and not static_pods.processes(ETCD, root)):
                _wait(ETCD, logs[ETCD], root)
        for component in down:
            _wait(component, logs[component], root)
    except NotUp as error:
        return [str(error)]
    return []


def can_spare(members: Sequence[etcd.Member], own_urls: Sequence[str]) -> bool:
    """Tell whether a member can restart: the others have a quorum, or it has none to lose. Of one or two members, each has to restart at some time."""
    voters = [member for member in members if not member["learner"]]
    healthy = [member for member in voters if member["healthy"] and set(member["client_urls"]).isdisjoint(own_urls)]
    return not any(member["healthy"] for member in voters) or len(healthy) >= min(len(voters) - 1, len(voters) // 2 + 1)


def _etcd_can_restart(others: Sequence[str], root: Path) -> bool:
    urls = etcd.local_endpoints(root)
    try:
        ask = etcd.asker(root)
        return can_spare(etcd.with_health(ask, etcd.list_members(ask, [*urls, *(ApiServer(address, ETCD_CLIENTS).url for address in others)])), urls)
    except (etcd.EtcdError, OSError) as error:
        # Members that have loaded another CA, or whose mounted directory was deleted, refuse every new connection until they restart.
        return "[SSL" in str(error) and "timed out" not in str(error)


def _api_server_can_restart(others: Sequence[str], root: Path) -> bool:
    own = read_api_server(root)
    return own is None or not others or any(why_not_ready(root, ApiServer(address, own.port)) is None for address in others)


def restart_running(api_servers: Sequence[str], members: Sequence[str], runner: Runner, root: Path) -> tuple[list[str], list[str]]:
    """Restart what runs with the old files, if the cluster can spare it. Return those components, and why others were left. Raise NotUp.

    api_servers, members: the addresses of the other hosts that have one.
    """
    restarted, left = [], []
    outdated = static_pods.outdated(root) if (root / PENDING).exists() else []
    if outdated:
        require_startable(outdated, runner, root)
        back_off.clear(outdated, runner, root)
    for component in outdated:
        if component == ETCD and not wait_until(lambda: _etcd_can_restart(members, root), Deadline(OTHERS), 1.0):
            left.append("etcd was not restarted, because the other members would have no quorum")
        elif component == KUBE_APISERVER and not wait_until(lambda: _api_server_can_restart(api_servers, root), Deadline(OTHERS), 1.0):
            left.append("kube-apiserver was not restarted, because no other one is ready")
        elif component == ETCD and not etcd.is_healthy(etcd.asker(root), etcd.local_endpoints(root)):
            # It may not become ready before the next member has restarted.
            static_pods.end_unused(ETCD, root)
            restarted.append(ETCD)
            left += start_stopped(runner, root)
        else:
            # The only API server may have given its answers with the damaged files.
            answers = comparison.take(root, api_servers) if component == KUBE_APISERVER and api_servers else None
            with kubelet_server.elsewhere(runner, root, when=component == ETCD or (component == KUBE_APISERVER and kubelet_server.has_budget(root))):
                static_pods.start_anew(component, STARTS, root)
            if component == ETCD and static_pods.processes(KUBE_APISERVER, root):
                static_pods.wait_up(KUBE_APISERVER, [], READY, root)
            if answers:
                comparison.check(root, answers)
            restarted.append(component)
    if not left:
        step_records.clear(root / PENDING)
    return restarted, left
