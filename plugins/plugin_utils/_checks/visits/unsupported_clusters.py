# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Clusters with an external etcd or another container runtime: refused where a procedure would fail on them, and nowhere else."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import yaml

from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import (
    ETCD_DEFRAGMENT,
    RECONFIGURE,
    REMOVE_NODE,
    RESET,
    SITE,
    SNAPSHOT,
    UPGRADE,
)

# What to do in the place of a procedure.
BY_HAND = {
    SITE.name: "join the node with `kubeadm join`",
    UPGRADE.name: "upgrade with `kubeadm upgrade`",
    RECONFIGURE.name: "change the settings with kubeadm",
    REMOVE_NODE.name: "run `kubectl drain`, `kubeadm reset` on the node, and `kubectl delete node`",
    RESET.name: "run `kubeadm reset` there",
    ETCD_DEFRAGMENT.name: "run `etcdctl defrag` on its members",
    SNAPSHOT.name: "run `etcdctl snapshot save` on one of its members",
}


def _needs_stacked_etcd(situation: Situation, visited: Sequence[Host]) -> str:
    """Why the run needs the etcd that kubeadm runs on control planes; empty if it does not."""
    procedure = situation.request.procedure
    control_planes = any(host.control_plane for host in visited)
    if procedure is SITE and situation.joining_as(control_plane=True):
        return "a control plane would join with an etcd member of its own"
    if procedure is SITE and situation.proxies_have_etcd and any(proxy.in_run for proxy in situation.proxies):
        return "the proxies would check an etcd member on each control plane"
    return {
        UPGRADE.name: "upgrade takes a snapshot of etcd on a control plane" if control_planes else "",
        RECONFIGURE.name: "reconfigure would replace it by a local etcd in the cluster's settings" if control_planes else "",
        REMOVE_NODE.name: "remove_node removes a control plane's etcd member" if any(host.control_plane for host in situation.leaving) else "",
        ETCD_DEFRAGMENT.name: "etcd_defragment works on the members on control planes",
        SNAPSHOT.name: "snapshot reads the member on a control plane",
    }.get(procedure.name, "")


def check_etcd(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """kubeadm-config has etcd.external where kubeadm does not run etcd."""
    living, procedure = situation.request.cluster, situation.request.procedure
    why = _needs_stacked_etcd(situation, visited) if living else ""
    configuration = yaml.safe_load(living["documents"]["cluster"] or "") if living and why else None
    if configuration and (configuration.get("etcd") or {}).get("external"):
        workers = "; workers alone can be added with --limit" if procedure is SITE else ""
        yield Problem("etcd", f"is external (etcd.external in kubeadm-config), which is not supported: {why}", BY_HAND[procedure.name] + workers)


def check_runtime(situation: Situation, visited: Sequence[Host]) -> Iterator[Problem]:
    """These procedures install or configure containerd, or give kubeadm its socket."""
    living, procedure = situation.request.cluster, situation.request.procedure
    in_run = [host for host in situation.nodes if host.in_run]
    touched = {SITE.name: in_run, RESET.name: in_run, UPGRADE.name: visited, RECONFIGURE.name: visited, REMOVE_NODE.name: situation.leaving}
    runtimes = {node["name"]: node.get("runtime", "").partition("://")[0] for node in living["nodes"]} if living else {}
    members = (host for host in touched.get(procedure.name, ()) if host.state in MEMBER_STATES)
    for runtime, hosts in grouped(members, lambda host: runtimes.get(host.name, "")).items():
        if runtime not in ("", "containerd"):
            if procedure in (REMOVE_NODE, RESET):
                write = BY_HAND[procedure.name]
            else:
                write = "migrate to containerd first, or exclude such nodes with --limit and maintain them with kubeadm"
            yield Problem(listed(hosts), f"the container runtime is {runtime}, and {procedure.name} supports only containerd", write)
