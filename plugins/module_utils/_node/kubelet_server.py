# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API server that a control plane's kubelet talks to: another one than its own, while etcd on that node is started anew.

Before the kubelet starts a static pod, it has its mirror pod deleted and made anew. It asks the API server beside it (locked since Kubernetes 1.36), which
waits 34 seconds for the very etcd that is to be started, and again for each further question. Measured: etcd was away for 41 seconds at each upgrade of a
control plane, and for 114 when its certificates were renewed. With another API server it is away for 6.
"""

from __future__ import annotations

import contextlib
import re
import time
from pathlib import Path
from typing import Callable, Iterator, Optional

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import has_mounted_host_paths, static_pods_of, why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import kubelet
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import (
    ADMIN_KUBECONFIG,
    KUBELET_KUBECONFIG,
    MANIFESTS,
    STATIC_PODS,
    ApiServer,
    kubeconfig_server,
    read_api_server,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import DROP_IN

NotReady = Callable[[Path, ApiServer], Optional[str]]
# Seconds for each of the two questions, which control planes there are and which pods the kubelet has. Where no API server serves, nobody answers them.
PATIENCE = 10.0
PAUSE = 0.2
# The comment has the kubelet's own server, so that a run that was killed meanwhile loses nothing: the next one puts it back.
_COMMENT = re.compile(r"(?: # at other times (\S+))?$", re.MULTILINE)


def _servers(kubeconfig: str) -> Iterator[tuple[int, int, str, str | None]]:
    """Yield start, end, URL and the URL in the comment of each server that can be changed and restored exactly: it has no quotes, and ends its line."""
    for entry in yaml_reader.scalars(kubeconfig):
        start, end = entry.node.start, entry.node.end
        if entry.name == "server" and kubeconfig[start:end] == entry.value and (comment := _COMMENT.match(kubeconfig, end)):
            yield start, comment.end(), entry.value, comment[1]


def pointed(kubeconfig: str, own: str, other: str | None) -> str:
    """Return a kubelet's kubeconfig with another server than its own, or with its own again; one that names neither stays as it is."""
    wanted = f"{other} # at other times {own}" if other else own
    return yaml_reader.replace(kubeconfig, [(start, end, wanted) for start, end, url, usual in _servers(kubeconfig) if own in (url, usual)])


def usual_server(kubeconfig: str) -> str | None:
    """Return the server of a kubeconfig; of a kubelet that a killed run has left with another one, the server that it gets back."""
    return next((usual for *_rest, usual in _servers(kubeconfig)), None) or kubeconfig_server(kubeconfig)


def left_elsewhere(root: Path) -> list[str]:
    """Return the API server that a killed run has left the kubelet with, and its own one after it; nothing where it talks to its own."""
    found = next(_servers(text_of(root / KUBELET_KUBECONFIG)), None)
    return [found[2], found[3]] if found and found[3] else []


def another_ready(kubectl: Kubectl, own: ApiServer, root: Path, not_ready: NotReady = why_not_ready) -> ApiServer | None:
    """Return the API server of another control plane that is ready, or None where there is none, or nobody tells."""
    try:
        nodes = [parse_node(node) for node in kubectl.objects("get", "nodes", f"--selector={CONTROL_PLANE_LABEL}")]
    except KubectlError:
        return None
    others = [node["addresses"][0] for node in nodes if node["control_plane"] and node["addresses"] and own.address not in node["addresses"]]
    return next((server for server in (ApiServer(address, own.port) for address in others) if not_ready(root, server) is None), None)


def has_budget(root: Path) -> bool:
    """Tell whether the kubelet needs another server while its API server restarts too: with a budget for a lost node, the node would become NotReady."""
    return (root / DROP_IN).exists()


@contextlib.contextmanager
def elsewhere(runner: Runner, root: Path, when: bool, kubectl: Kubectl | None = None, not_ready: NotReady = why_not_ready) -> Iterator[None]:
    """Let the kubelet of this control plane talk to another API server meanwhile, where there is one. `when` not, only make good what a killed run has left."""
    own = read_api_server(root)
    if own is None:
        yield
        return
    # By the endpoint, since traffic has been led away from the API server on this node.
    other = another_ready(kubectl or Kubectl(str(root / ADMIN_KUBECONFIG), Deadline(PATIENCE)), own, root, not_ready) if when else None
    try:
        if _point(own.url, other.url if other else None, runner, root) and other:
            wait_for_static_pods(root, own.address)
        yield
    finally:
        _point(own.url, None, runner, root)


def kept_ready(runner: Runner, root: Path, when: bool = True) -> contextlib.AbstractContextManager[None]:
    """Like `elsewhere`, for a restart of the API server without etcd."""
    return elsewhere(runner, root, when) if has_budget(root) else contextlib.nullcontext()


def _point(own: str, other: str | None, runner: Runner, root: Path) -> bool:
    """Restart the kubelet with another server than its own, or with its own again; return whether it had to be."""
    path = root / KUBELET_KUBECONFIG
    there = text_of(path)
    wanted = pointed(there, own, other)
    if wanted != there:
        atomic.write(path, wanted, path.stat().st_mode & 0o777, atomic.ROOT)
        # It reads the file when it starts; what it runs goes on. Whether it runs itself, everybody asks who waits for the node afterwards.
        with contextlib.suppress(NotUp):
            kubelet.restart(runner)
    return wanted != there


def wait_for_static_pods(root: Path, address: str, sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until a kubelet that was restarted has taken on the static pods of its manifests, for a while.

    Of a manifest that changes before, it starts the new pod beside the old one, which it does not know: the new etcd finds its port taken until the old one
    has ended. And if it knows the old pod but has not mounted its volumes yet, it waits two minutes for them before it stops that pod
    (WaitForAttachAndMount in pkg/kubelet/volumemanager of k8s.io/kubernetes v1.37.2).
    That costs time alone, so a kubelet that tells nobody of its pods does not end the work.
    """
    components = [component for component in STATIC_PODS if (root / MANIFESTS / f"{component}.yaml").exists()]
    for _attempt in attempts(Deadline(PATIENCE), PAUSE, sleep):
        known = static_pods_of(root, address)
        if all(any(pod.startswith(component) for pod in known) for component in components) and has_mounted_host_paths(root, address):
            return
