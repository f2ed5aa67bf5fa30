# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Move a host to another address. The address is replaced in the text of each file, so that all other settings stay."""

from __future__ import annotations

import contextlib
import ipaddress
import json
import re
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._base import atomic, processes, step_records
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import issuing, kubelet_serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change import clients
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.references import config_map
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import backups, pod_processes
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.host_pods import PODS
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeconfig_copies import find_copies
from ansible_collections.quorum.kubeadm.plugins.module_utils._node import static_pods
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES, PATCHES, located
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import CERTIFICATES, KUBELET_FLAGS, RECORD, names_in
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.etcd.pods import require_startable, stopped

# The new address for each former one.
Moves = Mapping[str, str]

# Seconds for each wait.
PATIENCE = 120.0
# Seconds that a container gets to end.
GRACE = 8.0
PAUSE = 0.5
# Neither a part of a DNS name, nor the name of a Node or an etcd member, which may be an address and stays.
_ADDRESS = re.compile(r"(?<![\w.-])(?<!--name=)(?<!override=)(?<!system:node:)(?:\d+(?:\.\d+){3}|[0-9a-fA-F]*(?::[0-9a-fA-F]*){2,}(?!:))(?![\w=-]|\.\w)")


def replaced(text: str, moves: Moves) -> str:
    """Return a text with the new addresses in place of the former ones, in any spelling."""

    def new(found: re.Match[str]) -> str:
        try:
            return moves.get(str(ipaddress.ip_address(found[0])), found[0])
        except ValueError:
            return found[0]

    return _ADDRESS.sub(new, text)


def changed_files(moves: Moves, components: Sequence[str], root: Path) -> dict[Path, bytes]:
    """Return the new content of the files that have a former address."""
    patterns = [*map(static_pods.manifest_of, components), *clients.KUBECONFIGS, *KUBELET_FILES.values(), *KUBELET_FLAGS]
    patterns += [f"{PATCHES}/*", "etc/systemd/system/kubelet.service.d/*.conf"]
    paths: list[Path] = []
    # Before admin.conf, since they are recognised by being like it. It may be damaged.
    with contextlib.suppress(ValueError):
        paths += find_copies(root, every=True)
    paths += [path.resolve() for pattern in patterns for path in sorted(root.glob(pattern)) if path.is_file()]
    texts = {path: path.read_bytes().decode("latin-1") for path in paths}
    return {path: new.encode("latin-1") for path, text in texts.items() if (new := replaced(text, moves)) != text}


def certificate_names(moves: Moves, components: Sequence[str], root: Path) -> dict[str, list[str]]:
    """Return all names for each certificate that lacks a new address. They come from the certificate, so that names added by hand stay."""
    there = {name: names_in(located(root, path)) for name, path in CERTIFICATES.items() if name == "apiserver" or static_pods.ETCD in components}
    wanted = {name: [moves.get(one, one) for one in names] for name, names in there.items()}
    return {name: names for name, names in wanted.items() if set(names) - set(there[name])}


def _issued(names: Mapping[str, list[str]], cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> dict[Path, str]:
    fields = {**cluster, "apiServer": {"certSANs": names.get("apiserver", [])}}
    if set(names) - {"apiserver"}:
        own = {"serverCertSANs": names.get("etcd-server", []), "peerCertSANs": names.get("etcd-peer", [])}
        fields["etcd"] = {"local": {**cluster.get("etcd", {}).get("local", {}), **own}}
    return issuing.issue(list(names), fields, init, runner, root) if names else {}


def _record(moves: Moves, restarted: bool, root: Path) -> None:
    step_records.store(root / RECORD, {"former": list(moves), "restarted": restarted})


def move_files(moves: Moves, components: Sequence[str], cluster: Mapping[str, Any], init: Mapping[str, Any], runner: Runner, root: Path) -> None:
    """Change the files, and restart what reads them."""
    certificates = _issued(certificate_names(moves, components, root), cluster, init, runner, root)
    files = changed_files(moves, components, root)
    readers = {**{static_pods.manifest_of(component): component for component in components}, **clients.LOCAL}
    restarting = sorted({component for path, component in readers.items() if (root / path).resolve() in files})
    require_startable(restarting, runner, root)
    _record(moves, False, root)
    # A running kubelet would wait for the former address before it replaces a static pod.
    with stopped(restarting, runner, root):
        issuing.install(certificates)
        with backups.recording(files):
            for path, content in files.items():
                backups.keep_copy(path)
                atomic.rewrite(path, content)
        runner(["systemctl", "daemon-reload"])
    _record(moves, True, root)


def _wait(problem: Callable[[], str], seconds: float = 0) -> None:
    seconds = seconds or PATIENCE
    if why := last_problem(problem, Deadline(seconds), PAUSE):
        raise Refused(f"after {seconds:g} seconds, {why}. Run the same command again to continue the change of address")


def update_member(moves: Moves, ask: etcd.Ask, endpoints: Sequence[str], root: Path = Path("/")) -> None:
    """Give the member its new peer URL. It counts for the quorum before that, since it connects to the members that have not moved."""

    def problem() -> str:
        try:
            for member in etcd.list_members(ask, endpoints):
                urls = [replaced(url, moves) for url in member["peer_urls"]]
                if urls != member["peer_urls"]:
                    etcd.update(ask, endpoints, member, urls)
        except etcd.EtcdError as error:
            return f"etcd has not accepted the member's new address, which requires a majority of its members to be running: {error}"
        return ""

    # The members may just have been restarted.
    _wait(problem, static_pods.start_limit(PATIENCE, root, [static_pods.ETCD]))


def update_cluster(moves: Moves, nodes: Mapping[str, Sequence[str]], kubectl: Kubectl) -> None:
    """Replace addresses in the stored ClusterConfiguration, and wait until these Nodes no longer have their former ones."""
    there = (config_map(kubectl, "kube-system", "kubeadm-config") or {}).get("data", {}).get("ClusterConfiguration", "")
    if (wanted := replaced(there, moves)) != there:
        backups.keep_text("configmaps/ClusterConfiguration.yaml", there)
        words = ("--namespace=kube-system", "patch", "configmap", "kubeadm-config", "--type=merge", "--field-manager=kubeadm", "--patch-file=/dev/stdin")
        kubectl(*words, stdin=json.dumps({"data": {"ClusterConfiguration": wanted}}))

    def problem() -> str:
        found = map(parse_node, kubectl.within().objects("get", "nodes", *nodes, "--ignore-not-found")) if nodes else ()
        behind = ", ".join(node["name"] for node in found if set(node["addresses"]) & set(nodes[node["name"]]))
        return behind and f"the kubelet of {behind} has not reported its new address: see `journalctl -u kubelet` there"

    _wait(problem)


def network_processes(root: Path) -> dict[int, str]:
    """Return the processes of kube-proxy, of the pod network, and of other pods with kube-proxy's kubeconfig, each with its pod."""
    agents = "|".join(network.daemon_set for network in POD_NETWORKS.values())
    pods = {
        uid: name
        for uid, name in pod_processes.known_pods(root).items()
        if re.fullmatch(rf"({agents})-\w{{5}}", name) or (root / PODS / uid / "volumes/kubernetes.io~configmap/kube-proxy").exists()
    }
    return pod_processes.running(pods, root, without=(pod_processes.SANDBOX, pod_processes.MONITOR))


def restart_network(moves: Moves, root: Path) -> None:
    """Restart the containers that read the node's address at their start. A deleted pod might need a webhook that only this restart makes reachable."""
    _wait(lambda: "".join(f"kube-proxy's kubeconfig still names {url}" for url in clients.kube_proxy_servers(root) if replaced(url, moves) != url))
    before = network_processes(root)
    processes.stop(lambda: network_processes(root), GRACE, PAUSE)

    def problem() -> str:
        missing = ", ".join(sorted(set(before.values()) - set(network_processes(root).values())))
        return missing and f"the kubelet has not restarted {missing}: see `journalctl -u kubelet` there"

    _wait(problem)


def wait_for_serving_certificate(moves: Moves, root: Path) -> None:
    """Wait for the certificate that a kubelet requests when the addresses of its Node change."""
    why = "the kubelet has no serving certificate for its new address: `kubectl get csr` shows its request"
    if kubelet_serving.requests_certificate(root):
        _wait(lambda: why if moves.keys() & names_in(root / kubelet_serving.SIGNED_BY_CLUSTER) else "")
