# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that belongs to an upgrade, and what is printed of it."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint import foreign_proxies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.balancer import asks_reporters, what_to_change
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import all_hosts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade import available_versions, etcd_step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.steps import next_upgrade
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation import KEPT_PROGRAMS, has_existing_programs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import Upgrade, control_plane_version

SKIP_REHEARSAL = "skip_rehearsal"


def next_step(situation: Situation) -> Upgrade | None:
    if situation.configured_version is None:
        return None
    order = all_hosts(situation.order)
    # A worker that is down does not hold the others at its next version.
    down = [host.host for host in situation.left_behind if not host.control_plane]
    walked = sorted((one for one in situation.versions if one.host not in down), key=lambda versions: order.index(versions.host))
    path = situation.inputs.upgrade_path or available_versions.path(situation, control_plane_version(walked, situation.configured_version))
    kubeadm = {host: found["kubeadm"]["version"] for host, found in situation.request.found.items() if "kubeadm" in found}
    following = next_upgrade(walked, situation.configured_version, situation.inputs.kubernetes_version, path, situation.etcd_tag, kubeadm)
    following["etcd"] = etcd_step.step(situation, following)
    return following


def todo(situation: Situation) -> list[str]:
    return [*(situation.upgrade["nodes"] if situation.upgrade else []), *situation.containerd_todo]


def needs_drain(situation: Situation) -> bool:
    """Whether the new kubelet or containerd wants it."""
    following = situation.upgrade
    return following is None or any(visit["drain"] for visit in following["nodes"].values()) or bool(situation.containerd_todo)


def planned(situation: Situation) -> dict[str, Any]:
    """An upgrade writes the files of a node from the cluster's ConfigMaps, so they are compared with these first."""
    hosts = [host for host in situation.with_kubelet if host.in_run and host.in_service]
    rewritten = [host for host, visit in situation.upgrade["nodes"].items() if visit["mode"] != "none"] if situation.upgrade else []
    return {"compared": [host.host for host in hosts if host.host in rewritten]}


def rehearsal(situation: Situation, hosts: Collection[str]) -> dict[str, str]:
    """The first of these control planes rehearses, unless an API server has the version already."""
    following = situation.upgrade
    if not following or following["there"] == following["version"] or situation.request.words.get(SKIP_REHEARSAL) in YES:
        return {}
    return next(({"rehearses": host} for host in all_hosts(situation.order) if host in hosts and situation.hosts[host].control_plane), {})


def notes(situation: Situation) -> dict[str, str]:
    return dict.fromkeys(situation.containerd_todo, f"containerd {situation.containerd_version}")


def warn_of_balancer(situation: Situation) -> list[str]:
    """An API server cannot fail /readyz before its etcd member restarts, or before a new kubelet stops it."""
    undrained = situation.endpoint_type.balanced and not asks_reporters(situation) and len(situation.control_planes) > 1
    upgraded = situation.upgrade["nodes"] if situation.upgrade else {}
    if not undrained or foreign_proxies.drain_all(situation) or not any(host.host in upgraded for host in situation.control_planes):
        return []
    return [
        "Requests to the API can fail, because the load balancer notices only afterwards that a control plane restarts. "
        f"To take it out first, {what_to_change(situation)}."
    ]


def left_behind_notice(_situation: Situation, notice: str) -> str:
    return f"{notice} Until then, rolling updates of DaemonSets such as kube-proxy can wait, since a node that is down counts against maxUnavailable."


def summary(situation: Situation) -> list[str]:
    following = situation.upgrade
    if not following or not following["nodes"]:
        return []
    further = f", and then to {', '.join(following['further'])}" if following["further"] else ""
    begun = "goes on with the upgrade of" if situation.upgrade_under_way else "upgrades"
    there = situation.configured_version
    way = f"to Kubernetes {following['version']}" if there == following["version"] else f"from Kubernetes {there} to {following['version']}"
    lines = [f"Plan: {begun} the cluster {situation.inputs.name} {way}{further}."]
    if strays := [host for host, visit in following["nodes"].items() if visit["mode"] == "none"]:
        replaced = f"Plan: the kubelet or kubeadm of {', '.join(strays)} has another version than the inventory, and is replaced by {following['version']}."
        lines = [*lines, replaced] if len(strays) < len(following["nodes"]) else [replaced]
    return [*lines, *_etcd_lines(situation, following), *_kept(situation, following)]


def _kept(situation: Situation, following: Upgrade) -> list[str]:
    hosts = [host.host for host in situation.nodes if host.host in following["nodes"] and has_existing_programs(host, situation)]
    return [f"Plan: the programs on {', '.join(hosts)} are replaced where they are; each node keeps the old ones in {KEPT_PROGRAMS}."] if hosts else []


def _etcd_lines(situation: Situation, following: Upgrade) -> list[str]:
    step = following["etcd"]
    if not situation.etcd.ours:
        return ["Plan: someone else operates etcd, so this run takes no snapshot of it, and does not upgrade it."]
    if step is None:
        return []
    old = etcd_step.raised(etcd_step.tags(situation), following["version"])
    hosts = [host for host in all_hosts(situation.order) if host in old]
    tag = step["images"][hosts[0]].rpartition(":")[2]
    return [f"Plan: etcd is first updated to {tag}, which its next minor version requires, one member at a time and without a drain: {', '.join(hosts)}."]
