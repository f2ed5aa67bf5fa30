# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The clients of the endpoint on a node: their kubeconfigs, and their connections."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.processes import all_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import machine
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import PODS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    KUBELET_KUBECONFIG,
    KUBERNETES,
    SUPER_ADMIN_KUBECONFIG,
    kubeconfig_server,
    read_api_server,
    url_host,
)

# The kubeconfigs of the components that kubeadm points at the API server beside them.
LOCAL = {f"{KUBERNETES}/controller-manager.conf": static_pods.CONTROLLER_MANAGER, f"{KUBERNETES}/scheduler.conf": static_pods.SCHEDULER}
KUBECONFIGS = (ADMIN_KUBECONFIG, SUPER_ADMIN_KUBECONFIG, KUBELET_KUBECONFIG, *LOCAL)


def read_servers(root: Path) -> dict[str, str]:
    """Return the server of each of kubeadm's kubeconfigs, by path; not those of components that use the API server on this node."""
    own = read_api_server(root)
    local = [f"https://{url_host(host)}:{own.port}" for host in (own.address, "127.0.0.1", "::1", "localhost")] if own else []
    servers = {path: kubeconfig_server(text_of(root / path)) for path in KUBECONFIGS}
    administrators = (ADMIN_KUBECONFIG, SUPER_ADMIN_KUBECONFIG)
    return {path: server for path, server in servers.items() if server and (path in administrators or server not in local)}


def kube_proxy_servers(root: Path) -> list[str]:
    """Return the server in kube-proxy's ConfigMap as the kubelet last saw it."""
    mounted = (root / PODS).glob("*/volumes/kubernetes.io~configmap/kube-proxy/kubeconfig.conf")
    return [server for path in mounted if (server := kubeconfig_server(text_of(path)))]


def connected(peers: Collection[str], root: Path) -> list[str]:
    """Return the kubelet and the processes of pods on the host network that have a connection to one of these `address:port`."""
    tables = [text_of(root / "proc/net" / table) for table in ("tcp", "tcp6")]
    sockets = {f"socket:[{one['inode']}]" for table in tables for one in machine.parse_peers(table) if f"{url_host(one['address'])}:{one['port']}" in peers}
    of_cluster = [one for one in all_processes(root / "proc") if one.name() == "kubelet" or "kubepods" in one.cgroup()] if sockets else []
    return [f"{one.name()} (process {one.pid})" for one in of_cluster if sockets.intersection(one.open_files())]
