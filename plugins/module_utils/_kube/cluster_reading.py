# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask the API server and etcd of a control plane for the state of the cluster."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Callable


from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd import etcd, external
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import read_external
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import NAMED, Cluster, Pool, parse_cluster, parse_pools, strict_budgets
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Kubectl, KubectlError, KubernetesObject, may_pass
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens import SECRET_TYPE

ROOT = Path("/")
NODES = "/api/v1/nodes"
BUDGETS = "/apis/policy/v1/poddisruptionbudgets"


def etcd_members(root: Path = ROOT, asker: Callable[[Path], etcd.Ask] = etcd.asker) -> list[etcd.Member]:
    """Return etcd's members, asked of the one on this node; none where etcd is not run by kubeadm."""
    urls = etcd.local_endpoints(root)
    if not urls:
        return []
    return etcd.read_members(asker(root), urls)


def calico_pools(kubectl: Kubectl) -> list[Pool]:
    """Return Calico's pools; none where there is no Calico."""
    try:
        return parse_pools(kubectl.pages("/apis/crd.projectcalico.org/v1/ippools"))
    except KubectlError as error:
        if may_pass(str(error)):
            raise
        return []


def all_nodes(kubectl: Kubectl) -> list[KubernetesObject]:
    """Return the Nodes without their largest parts, which nothing here reads."""
    return [
        {**node, "metadata": {**node["metadata"], "managedFields": []}, "status": {**node.get("status", {}), "images": []}} for node in kubectl.pages(NODES)
    ]


def cluster(kubectl: Kubectl, root: Path = ROOT, asker: Callable[[Path], etcd.Ask] | None = None, etcd_timeout: float = 3.0) -> Cluster:
    """Read the cluster."""
    with ThreadPoolExecutor() as side_by_side:
        nodes = side_by_side.submit(all_nodes, kubectl)
        objects = side_by_side.submit(kubectl.objects, "--namespace", "kube-system", "get", *NAMED, "--ignore-not-found")
        tokens = side_by_side.submit(lambda: list(kubectl.pages("/api/v1/namespaces/kube-system/secrets", f"type={SECRET_TYPE}")))
        pools = side_by_side.submit(calico_pools, kubectl)
        members = side_by_side.submit(etcd_members, root, asker or (lambda path: etcd.asker(path, etcd_timeout)))
        elsewhere = side_by_side.submit(external.read, named, root, etcd_timeout) if (named := read_external(root)) else None
        budgets = side_by_side.submit(lambda: strict_budgets(kubectl.pages(BUDGETS)))
    found = parse_cluster(nodes.result(), [*objects.result(), *tokens.result()])
    found["strict_budgets"] = budgets.result()
    found["calico_pools"] = pools.result()
    if elsewhere:
        found["external_etcd"] = elsewhere.result()
    try:
        found["etcd_members"] = members.result()
    except (etcd.EtcdError, OSError) as error:
        found["etcd_problem"] = str(error)
    return found
