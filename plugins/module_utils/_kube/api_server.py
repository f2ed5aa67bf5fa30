# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask an API server as a node does: whether it is ready, and what it knows of the node."""

from __future__ import annotations

import hashlib
import json
import re
import ssl
from pathlib import Path
from typing import Any, Iterable

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.connections import (
    FAILURES,
    client_context,
    present,
    request,
    tls_socket,
    unverified,
    was_cut,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, retrying
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.key_pairs import decoded
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.tls_answer import subject_alt_names
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import PORTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_client import Client, get_once
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_retries import NO_ANSWER
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    CA_CERTIFICATE,
    CERTIFICATE_DATA,
    KEY_DATA,
    KUBELET_CERTIFICATE,
    PKI,
    ApiServer,
    located,
    read_api_server,
)

CLIENT = f"{PKI}/apiserver-kubelet-client"
# Seconds for which a request is repeated. It is short, because plans also ask servers that are broken.
CUT = 3.0
PAUSE = 0.2
# Of each configuration that it reads anew while it runs, an API server tells the SHA-256 sum (pkg/util/configmetrics of k8s.io/apiserver v0.35.4 and later).
_CONFIGURATION = re.compile(r'^apiserver_[a-z]+_config_controller_last_config_info\{(?:[^}]*,)?hash="sha256:([0-9a-f]{64})"', re.MULTILINE)
_MOUNTED_HOST_PATHS = re.compile(r'^volume_manager_total_volumes\{plugin_name="kubernetes.io/host-path",state="actual_state_of_world"\} (\d+)$', re.MULTILINE)


def administrators_context(root: Path) -> ssl.SSLContext:
    """Present the certificate of the administrator's kubeconfig, in which kubeadm embeds it; raise OSError where there is none."""
    context = client_context(located(root, CA_CERTIFICATE))
    found = yaml_reader.values((root / ADMIN_KUBECONFIG).read_text(encoding="utf-8", errors="replace"), CERTIFICATE_DATA, KEY_DATA)
    return present(context, "".join(map(decoded, found)))


def why_not_ready(root: Path, server: ApiServer, timeout: float = 2.0) -> str | None:
    """Return None when ``/readyz`` says ok, or else why it is not: one sentence."""
    where = f"{server.url}/readyz"
    try:
        # Not anonymously: that may be switched off.
        context = client_context(located(root, CA_CERTIFICATE), located(root, f"{CLIENT}.crt"), located(root, f"{CLIENT}.key"))
        status, body = get_once(server.address, server.port, "/readyz", context, timeout)
    except FAILURES as error:
        return f"{where} does not answer: {error}"
    if status == 200:
        return None
    failing = [line[3:] for line in body.splitlines() if line.startswith("[-]")]
    return f"{where} answers {status}: {', '.join(failing) or body.strip()[:200]}"


def denial(root: Path, timeout: float = 3.0) -> str:
    """Return the words with which this node's API server forbids admin.conf, although it is ready; nothing after any other outcome."""
    try:
        server, context = read_api_server(root), administrators_context(root)
        if server is None or get_once(server.address, server.port, "/readyz", context, timeout).status != 200:
            return ""
        status, body = get_once(server.address, server.port, "/api/v1/namespaces/kube-system/configmaps/kubeadm-config", context, timeout)
        return str(json.loads(body).get("message", body)) if status == 403 else ""
    except (*FAILURES, ValueError):
        return ""


def metrics(root: Path, server: ApiServer, timeout: float = 20.0) -> str:
    """Return what an API server tells of itself, of a busy one tens of megabytes; raise OSError when it does not."""
    # Nobody else that this node can be may read them.
    (status, body), _cause = Client(server.address, server.port, administrators_context(root), timeout).ask(Deadline(CUT), "GET", "/metrics")
    if status == NO_ANSWER:
        raise OSError(f"{server.url}/metrics does not answer: {body}")
    if status != 200:
        raise OSError(f"{server.url}/metrics answers {status}: {body.strip()[:200]}")
    return body


def has_read(root: Path, server: ApiServer, files: Iterable[Path]) -> bool:
    """Tell whether an API server works with files as they are now, of those that it reads anew while it runs; raise OSError when it does not say so."""
    return {hashlib.sha256(path.read_bytes()).hexdigest() for path in files} <= set(_CONFIGURATION.findall(metrics(root, server)))


def read_own_node(root: Path, server: ApiServer, name: str, timeout: float = 2.0) -> dict[str, Any] | None:
    """Return this node's own Node object, asked for as its kubelet, or None when there is none or nobody says so."""
    try:
        context = client_context(located(root, CA_CERTIFICATE), root / KUBELET_CERTIFICATE)
        status, body = get_once(server.address, server.port, f"/api/v1/nodes/{name}", context, timeout)
        node: dict[str, Any] | None = json.loads(body) if status == 200 else None
    except (*FAILURES, ValueError):
        return None
    return node


def _ask_kubelet(root: Path, address: str, path: str, timeout: float) -> str:
    """Return a kubelet's answer, asked for as an API server asks it; nothing where it does not tell."""
    # It signs its certificate itself.
    context = unverified(client_context(located(root, CA_CERTIFICATE), located(root, f"{CLIENT}.crt"), located(root, f"{CLIENT}.key")))
    port = next(port.number for port in PORTS if port.process == "kubelet")
    try:
        status, body = request(address, port, path, context, timeout)
    except FAILURES:
        return ""
    return body if status == 200 else ""


def _static_pods(root: Path, address: str, timeout: float) -> list[dict[str, Any]]:
    try:
        pods = json.loads(_ask_kubelet(root, address, "/pods", timeout))["items"] or []
    except ValueError:
        return []
    return [pod for pod in pods if pod["metadata"].get("annotations", {}).get("kubernetes.io/config.source") == "file"]


def static_pods_of(root: Path, address: str, timeout: float = 2.0) -> list[str]:
    """Return the names of the static pods that the kubelet at this address has taken on, asked for as an API server asks it; none where it does not tell."""
    return [pod["metadata"]["name"] for pod in _static_pods(root, address, timeout)]


def has_mounted_host_paths(root: Path, address: str, timeout: float = 2.0) -> bool:
    """Tell whether the kubelet at this address has mounted as many hostPath volumes as its static pods have. It takes those pods on before all others."""
    wanted = sum("hostPath" in volume for pod in _static_pods(root, address, timeout) for volume in pod["spec"].get("volumes") or [])
    mounted = _MOUNTED_HOST_PATHS.search(_ask_kubelet(root, address, "/metrics", timeout))
    return mounted is not None and 0 < wanted <= int(mounted[1])


def wait_ready(root: Path, server: ApiServer, timeout: float) -> str | None:
    """Wait until the API server is ready, at most ``timeout`` seconds; return why it is not, or None."""
    deadline = Deadline(timeout)
    for attempt in attempts(deadline, PAUSE):
        # A slow one may never answer within the two seconds of the first attempt.
        reason = why_not_ready(root, server, max(2.0, min(2.0 * attempt, 10.0, deadline.left)))
        if reason is None:
            break
    return reason


def served_names(root: Path, server: ApiServer, timeout: float = 10.0) -> list[str]:
    """Return the names and addresses of the certificate that an API server shows, in its order; raise OSError when it shows none of the cluster's CA."""
    context = client_context(located(root, CA_CERTIFICATE))
    # Whatever it is for.
    context.check_hostname = False

    def names() -> list[str]:
        with tls_socket(server.address, server.port, context, timeout) as tls:
            return subject_alt_names(tls.getpeercert() or {})

    return retrying(names, was_cut, Deadline(CUT), PAUSE)
