# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters with another etcd topology or container runtime than the inventory says: refused where a procedure would fail on them, and nowhere else."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.dedicated import stored_external
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

OWN_RUNTIME = "write cluster_container_runtime: existing for such hosts, which leaves their runtime alone"


def check_etcd(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """An inventory that says `stacked` of a cluster whose etcd is not."""
    why = situation.request.procedure.needs_stacked_etcd(situation, visited) if situation.request.cluster and situation.etcd.beside_api_servers else ""
    if why and stored_external(situation):
        write = "write cluster_etcd_topology: external, and copy that field into cluster_kubeadm_config; or write dedicated, if this collection has built it"
        yield Problem("etcd", f"is external (etcd.external in kubeadm-config), and the inventory says stacked: {why}", write)


def check_runtime(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """Some procedures install or configure containerd, or give kubeadm its socket."""
    living, procedure = situation.request.cluster, situation.request.procedure
    runtimes = {node["name"]: node.get("runtime", "").partition("://")[0] for node in living["nodes"]} if living else {}
    members = (host for host in procedure.needs_containerd(situation, visited) if host.state in MEMBER_STATES and not host.has_own_runtime)
    for runtime, hosts in grouped(members, lambda host: runtimes.get(host.name, "")).items():
        if runtime not in ("", "containerd"):
            yield Problem(listed(hosts), f"the container runtime is {runtime}, and the inventory says containerd", OWN_RUNTIME)
