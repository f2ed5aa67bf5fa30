# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits until the cluster can do without a node."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable, Collection, Mapping

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.errors import Refused

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts, last_problem
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Ask, EtcdError, asker, list_members, local_endpoints, with_status
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import is_dedicated
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.api_server import why_not_ready
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import CONTROL_PLANE_LABEL, SUSPENDED, parse_node
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.control_plane import local_kubectl, read_control_plane
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError
from ansible_collections.quorum.kubeadm.plugins.module_utils._maintenance.maintenance_gate import (
    Verdict,
    api_server_problems,
    etcd_verdict,
    leaderless,
    others_serve,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS, ApiServer, flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import CONTROLLER_MANAGER, SCHEDULER

ROOT = Path("/")
PAUSE = 1.0
# Seconds within which a leader renews its Lease, and between two readings meanwhile.
RENEWAL = 2.5
RENEWAL_PAUSE = 0.15


def renewals(kubectl: Kubectl, root: Path = ROOT) -> dict[str, str]:
    """Return when the leaders among the controllers have last renewed their Leases; they do so every two seconds (RetryPeriod)."""
    manifests = {name: root / MANIFESTS / f"{name}.yaml" for name in (CONTROLLER_MANAGER, SCHEDULER)}
    elected = [name for name, path in manifests.items() if path.exists() and flag(path.read_text(encoding="utf-8"), "leader-elect") != "false"]
    found = kubectl.objects("--namespace=kube-system", "get", "lease", *elected, "--ignore-not-found") if elected else []
    return {lease["metadata"]["name"]: lease["spec"].get("renewTime", "") for lease in found}


def unrenewed(before: Mapping[str, str], kubectl: Kubectl, root: Path = ROOT) -> list[str]:
    """Wait for the next renewal of each Lease, and return the problems if there is none."""
    return last_problem(lambda: leaderless(before, renewals(kubectl, root)), kubectl.deadline.anew(min(RENEWAL, kubectl.deadline.left)), RENEWAL_PAUSE)


def look(
    node: str,
    kubectl: Kubectl,
    ask: Ask | None,
    port: int,
    root: Path = ROOT,
    not_ready: Callable[..., str | None] = why_not_ready,
    absent: Collection[str] = (),
) -> Verdict:
    """Look once."""
    control_planes = [parse_node(one) for one in kubectl.objects("get", "nodes", f"--selector={CONTROL_PLANE_LABEL}")]
    others, takes_control_plane = others_serve(control_planes, node, absent), any(one["name"] == node for one in control_planes)
    with ThreadPoolExecutor() as side_by_side:
        asked = {one["name"]: side_by_side.submit(not_ready, root, ApiServer(one["addresses"][0], port)) for one in others if one["addresses"]}
        problems = api_server_problems({name: reason.result() for name, reason in asked.items()})
    problems += [f"{one['name']} is not Ready" for one in others if not one["ready"]]
    # It may be powered off at any moment.
    problems += [f"{one['name']} is suspended" for one in others if SUSPENDED in one["annotations"] and takes_control_plane]
    if ask is None:
        return Verdict(problems, "")
    etcd = look_at_etcd(node, ask, root, absent)
    return Verdict(problems + etcd.problems, etcd.quorum)


def look_at_etcd(node: str, ask: Ask, root: Path = ROOT, absent: Collection[str] = ()) -> Verdict:
    """Ask the member on this host."""
    endpoints = local_endpoints(root)
    return etcd_verdict(with_status(ask, endpoints, list_members(ask, endpoints)), node, absent)


def wait_until_open(node: str, timeout: float, absent: Collection[str] = ()) -> str:
    """Return how it is with etcd without the node, or raise Refused with all problems."""
    deadline = Deadline(timeout)
    kubectl, port = (None, 0) if is_dedicated(ROOT) else (local_kubectl(deadline), read_control_plane().api_server.port)
    ask = asker() if local_endpoints() or kubectl is None else None
    before: Mapping[str, str] | None = None
    for _attempt in attempts(deadline, PAUSE):
        try:
            if kubectl:
                before = renewals(kubectl) if before is None else before
                # The wait comes first, so that a member that fails during it is seen.
                without_leader = unrenewed(before, kubectl)
                verdict = look(node, kubectl, ask, port, absent=absent)
                verdict.problems.extend(without_leader)
            elif ask:
                verdict = look_at_etcd(node, ask, absent=absent)
        except (EtcdError, KubectlError) as error:
            verdict = Verdict([str(error)], "")
        if not verdict.problems:
            return verdict.quorum
    raise Refused(f"{node} cannot be taken out of service, because the cluster depends on it: {'; '.join(verdict.problems)}")
