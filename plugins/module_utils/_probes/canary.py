# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try the settings of an API server in a second process that no client knows.

The real one adds itself to the Service `kubernetes` as soon as it is ready, and so does a load balancer. Those clients cannot wait for a comparison.
"""

from __future__ import annotations

import contextlib
import socket
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Callable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import running
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import FAILURES, present, unverified
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.memory import kibibytes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import loopback
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import get_once
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.manifest_commands import arguments_on_host, environment
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer, read_api_server
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes import comparison
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.client import Credential, Reply, Request, ask
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.comparison import APIS
from ansible_collections.quorum.kubeadm.plugins.module_utils._probes.credentials import ADMINISTRATOR

# Seconds. A large cluster's API server needs a minute to read the roles and nodes.
STARTING = 120.0
# Without a watch cache it starts sooner, and needs a fraction of the memory.
FLAGS = ("--endpoint-reconciler-type=none", "--watch-cache=false")
# The cluster has its default roles, and checking them takes another second.
READYZ = "/readyz?exclude=poststarthook/rbac/bootstrap-roles"
BUILT_IN_APIS = Request(f"{APIS}?labelSelector=kube-aggregator.kubernetes.io/automanaged%3Donstart")
CLIENT_CAS = "/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication"


def arguments(manifest: str, server: ApiServer) -> list[str]:
    """Return the flags of a manifest for a process that listens at another place. Of a repeated flag, the last counts."""
    words = arguments_on_host(manifest)
    # Two processes must not rotate one file.
    audit = ["--audit-log-path=-"] if any(word.startswith("--audit-log-path=") for word in words) else []
    return [*words, *FLAGS, *audit, f"--bind-address={server.address}", f"--secure-port={server.port}"]


def garbage_collection(needed: int, available: int) -> dict[str, str]:
    """Return Go's variables for so many KiB. Collecting garbage is a third of the start, and can wait if the node has memory to spare."""
    limit = max(needed, 256 << 10)
    return {"GOGC": "off", "GOMEMLIMIT": f"{limit}KiB"} if available >= 2 * limit else {}


def _free_place(own: ApiServer) -> ApiServer:
    address = loopback(own.address)
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as probe:
        probe.bind((address, 0))
        return ApiServer(address, probe.getsockname()[1])


def _readiness(server: ApiServer, pair: str) -> Iterator[int]:
    """Yield the status of /readyz for nobody and for the administrator: the settings may lock out either."""
    for context in (unverified(), present(unverified(), pair)):
        with contextlib.suppress(*FAILURES):
            yield get_once(server.address, server.port, READYZ, context, 5).status


def _serves(server: ApiServer, pair: str, is_running: Callable[[], bool]) -> bool:
    """Wait until it is ready, or has refused to say so for the whole time."""
    statuses: set[int] = set()
    for _attempt in attempts(Deadline(STARTING), static_pods.PAUSE):
        statuses = set(_readiness(server, pair))
        if 200 in statuses or not is_running():
            break
    return 200 in statuses or (bool(statuses) and statuses <= {401, 403})


def _registered(reply: Reply) -> dict[str, Any]:
    return {one["metadata"]["name"]: one for one in reply.content.get("items", [])}


def _undo(server: ApiServer, administrator: Credential, services: Reply, authorities: Reply) -> list[Reply]:
    """Try once to put back what was read, and return the failures."""
    later, published = ask(server, administrator, BUILT_IN_APIS, Request(CLIENT_CAS))
    before, after = _registered(services), _registered(later if later.succeeded else services)
    lost = [{"metadata": {"name": name, "labels": one["metadata"]["labels"]}, "spec": one["spec"]} for name, one in before.items() if name not in after]
    repairs = [*(Request(APIS, "POST", one) for one in lost), *(Request(f"{APIS}/{name}", "DELETE") for name in after if name not in before)]
    if published.content.get("data") != authorities.content["data"]:
        repairs.append(Request(CLIENT_CAS, "PATCH", {"data": authorities.content["data"]}))
    return [reply for reply in (later, *ask(server, administrator, *repairs)) if not reply.succeeded]


@contextlib.contextmanager
def undoing_its_writes(server: ApiServer, administrator: Credential, services: Reply, authorities: Reply) -> Iterator[None]:
    """A server that starts registers exactly the APIs that it has, and publishes its client CAs. The running servers would not correct either."""
    try:
        yield
    finally:
        for _attempt in attempts(Deadline(comparison.PASSING), comparison.PAUSE):
            if not (failures := _undo(server, administrator, services, authorities)):
                break
        else:
            verdict = sys.exc_info()[1] or "The new settings were tried in a second API server."
            raise comparison.Harmful(
                f"{verdict}\nWhat that server writes at its start could not be undone: {failures[0]}. "
                "Check `kubectl get apiservices` and the ConfigMap extension-apiserver-authentication. A restarted API server registers missing APIs again."
            )


def check(manifest: str, root: Path) -> str:
    """Raise Harmful if an API server with the flags of this manifest does not answer as recorded. Return why they could not be tried, if so.

    It runs the program of the present one, outside a container. If it does not start that way, or the node lacks the memory, the real one has to show it.
    """
    baseline, own, processes = comparison.recorded(root), read_api_server(root), static_pods.processes(static_pods.KUBE_APISERVER, root)
    if not baseline:
        return ""
    if not (own and processes):
        return "no API server runs on the node"
    process = root / f"proc/{processes[0].pid}"
    needed, available = kibibytes(process / "status", "RssAnon"), kibibytes(root / "proc/meminfo", "MemAvailable")
    if available < needed:
        return "the node lacks the memory"
    server, administrator = _free_place(own), baseline["credentials"][ADMINISTRATOR]
    command = [str(process / "exe"), *arguments(manifest, server)]
    variables = {**garbage_collection(needed, available), **environment(manifest)}
    for _attempt in attempts(Deadline(comparison.PASSING / 4), comparison.PAUSE):
        before = ask(own, administrator, BUILT_IN_APIS, Request(CLIENT_CAS))
        if all(reply.succeeded for reply in before):
            break
    else:
        return "the node's API server does not show the objects that a second one would overwrite"
    with undoing_its_writes(own, administrator, *before), running(command, variables, STARTING + 2 * comparison.PASSING) as is_running:
        if not _serves(server, administrator["pair"], is_running):
            return "it did not start outside a container"
        found = comparison.lasting(lambda: comparison.differences(server, baseline, own.port))
        if found and is_running():
            raise comparison.Harmful(
                f"The new settings were tried in a second API server on {baseline['node']}, which got no traffic. "
                f"It does not answer clients as before:{comparison.described(found)}"
            )
    return ""
