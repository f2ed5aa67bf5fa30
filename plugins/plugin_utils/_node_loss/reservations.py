# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node keeps from its pods, by the size of the machine, and whether its running pods still fit.

Each node gets its own kubeadm patches, so that nothing shared depends on which machines a run has seen. Static pods are inside the pods' cgroup, where the
kubelet's reservations do not protect them; they get requests instead.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.quantities import quantity
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Patch
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.pod_demands import RESOURCES, Load
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.reserved import RESERVED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.new_defaults import switches_defaults_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_patches import KUBELET
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.dns_and_api import dns_state
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Resources = dict[str, dict[str, str]]

INPUT = "cluster_reserve_resources"
SUFFIX = "-quorum-reserved+strategic.json"
MIB = 2**20
# What kubeadm's CoreDNS requests, in thousandths.
DNS_POD = {"cpu": 100, "memory": 70_000 * MIB}


def _size(found: Node) -> tuple[int, int]:
    """GiB of memory and CPUs. The first is rounded up to a power of two, since another kernel reports a little more or less."""
    return min(1 << (max(found["memory_mb"] - 1, 0) // 1024).bit_length(), 128), found["condition"]["processors"]


def _is_patched(given: Sequence[Patch], target: str, *words: str) -> bool:
    return any(os.path.basename(patch["path"]).startswith(target) and word in patch["content"] for patch in given for word in words)


def of_kubelet(host: Host, found: Node, given: Sequence[Patch]) -> Resources:
    """The kubelet's reservations, without what the owner has set in any way. `given` are the owner's patches."""
    (gib, cpus), own = _size(found), host.inputs.kubelet_config
    ours = {
        "systemReserved": {"cpu": "50m", "memory": f"{128 + 16 * min(gib, 64)}Mi"},
        "kubeReserved": {"cpu": f"{50 + 10 * min(cpus, 64)}m", "memory": f"{256 + 32 * gib}Mi"},
    }
    flags = [flag["name"] for flag in host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("kubeletExtraArgs") or []]
    if any("reserved" in flag for flag in flags) or _is_patched(given, KUBELET, "Reserved", "reservedMemory", "reservedSystemCPUs"):
        return {}
    # The static managers of CPUs and memory do not start if the sum changes.
    fixed = {"cpu": own.get("reservedSystemCPUs") or own.get("cpuManagerPolicy") == "static", "memory": own.get("reservedMemory")}
    left = {field: {name: ours[field][name] for name in RESOURCES if not fixed[name] and name not in (own.get(field) or {})} for field in RESERVED}
    return {field: amounts for field, amounts in left.items() if amounts}


def of_static_pods(host: Host, found: Node, given: Sequence[Patch], situation: Situation) -> Resources:
    """The requests of etcd and the API server, unless a patch of the owner's sets their resources."""
    gib, cpus = _size(found)
    etcd = {"etcd": {"cpu": f"{125 * min(cpus, 16)}m", "memory": f"{64 * min(gib, 64)}Mi"}} if situation.etcd.beside_api_servers else {}
    ours = {**etcd, "kube-apiserver": {"memory": f"{128 * min(gib, 64)}Mi"}} if host.control_plane else {}
    return {name: requests for name, requests in ours.items() if not _is_patched(given, name, "resources")}


def patches(host: Host, given: Sequence[Patch], situation: Situation) -> list[Patch]:
    """The patches of a node that has reservations; none where its machine was not seen, and so is not changed."""
    if host.found is None:
        return []
    documents: dict[str, Any] = {KUBELET: of_kubelet(host, host.found, given)}
    for name, requests in of_static_pods(host, host.found, given, situation).items():
        documents[name] = {"spec": {"containers": [{"name": name, "resources": {"requests": requests}}]}}
    return [Patch(path=f"{kubeadm_patches.DIRECTORY}/{name}{SUFFIX}", content=json.dumps(one, indent=2) + "\n") for name, one in documents.items() if one]


def _total(parts: Mapping[str, Mapping[str, Any]], resource: str) -> int:
    """In thousandths."""
    return int(1000 * sum(quantity(str(amounts.get(resource, 0))) for amounts in parts.values()))


def _shown(resource: str, thousandths: int) -> str:
    return f"{thousandths}m of CPU" if resource == "cpu" else f"{-(-thousandths // (1000 * MIB))} MiB of memory"


def _rejected(load: Load, resource: str, lacking: int) -> list[str]:
    """A kubelet that starts admits its pods again, the oldest first (HandlePodAdditions in pkg/kubelet/kubelet.go)."""
    room, names = sum(requests[resource] for _name, requests in load["newest"]) - lacking, []
    for name, requests in load["newest"]:
        if requests[resource] > max(room, 0):
            names.append(name)
        else:
            room -= requests[resource]
    return [*names, *(["further pods" if names else "pods"] if room < 0 else [])]


def _check_node(host: Host, found: Node, given: Sequence[Patch], situation: Situation) -> Iterator[Problem]:
    cluster: Mapping[str, Any] = situation.request.cluster or {}
    load: Load | None = cluster.get("pod_demands", {}).get("nodes", {}).get(host.name)
    ours, static = of_kubelet(host, found, given), of_static_pods(host, found, given, situation)
    there = found.get("reserved", {})
    wanted = {field: {**ours.get(field, {}), **(host.inputs.kubelet_config.get(field) or {})} for field in RESERVED} if ours else there
    gets_dns = situation.inputs.dns_on_every_node and not dns_state(situation.request.cluster or {})
    subject, smaller = f"{INPUT} on {host.host}", "write smaller systemReserved and kubeReserved into its cluster_kubelet_config"
    for resource, capacity in (("cpu", 1000 * found["condition"]["processors"]), ("memory", 1000 * MIB * found["memory_mb"])):
        kept = _total(wanted, resource) + _total(static, resource)
        # With the kubelet's default threshold for evictions.
        if kept + (100_000 * MIB if resource == "memory" else 0) >= capacity:
            yield Problem(subject, f"takes {_shown(resource, kept)}, which leaves nothing for pods", f"use a larger machine, or {smaller}")
        elif load:
            more = kept - _total(there, resource) - sum(load["static"].get(name, {}).get(resource, 0) for name in static if resource in static[name])
            if more > 0 and (lacking := more + (DNS_POD[resource] if gets_dns else 0) - load["free"][resource]) > 0:
                wrong = f"leaves {_shown(resource, lacking)} too little, so the kubelet would end {listed(_rejected(load, resource, lacking))}"
                yield Problem(subject, wrong, f"move pods away or lower their requests, or {smaller}")


def has_patch(found: Node) -> bool:
    return any(name.endswith(SUFFIX) for name in found.get("patches", ()))


def lacks_room(host: Host, found: Node, given: Sequence[Patch], situation: Situation) -> bool:
    """Whether the reservations would leave too little for the pods' requests, or for the memory that they use now."""
    limited = _total(of_kubelet(host, found, given), "memory") if host.state in MEMBER_STATES else 0
    return limited > 1000 * MIB * found.get("memory_available_mb", found["memory_mb"]) or any(_check_node(host, found, given, situation))


def reserving(situation: Situation, given: Sequence[Patch]) -> set[str]:
    """The hosts that get reservations. By default that is decided for each, so that a full node neither loses pods nor holds back the others."""
    seen = [(host, host.found) for host in situation.nodes if host.found and situation.inputs.reserve_resources]
    if situation.request.is_set(INPUT):
        return {host.host for host, _found in seen}
    having = {host.host for host, found in seen if has_patch(found)}
    # A machine that takes the place of a node gets its pods, and so is like it. Any other is like the rest.
    known = {node["name"]: node.get("reserves", False) for node in situation.request.cluster["nodes"]} if situation.request.cluster else {}
    usual, steps = bool(having) or any(known.values()), situation.course.steps
    joining = {host.host for host, _found in seen if steps.get(host.host) in ("init", "join", "rejoin") and known.get(host.name, usual)}
    due = set(situation.hosts) if switches_defaults_on(situation) else joining
    return having | {host.host for host, found in seen if host.host in due and host.host not in having and not lacks_room(host, found, given, situation)}


def room_needed(situation: Situation) -> dict[str, dict[str, int]]:
    """What must still be free, in thousandths, when a member gets the default reservations."""
    given, default = kubeadm_patches.usable(situation.inputs.kubeadm_patches), not situation.request.is_set(INPUT)
    hosts = reserving(situation, given) if default else set()
    new = {host.host: of_kubelet(host, host.found, given) for host in situation.members if host.host in hosts and host.found and not has_patch(host.found)}
    return {host: {resource: _total(reserved, resource) for resource in RESOURCES} for host, reserved in new.items() if reserved}


def check_reservations(situation: Situation) -> Iterator[Problem]:
    if situation.inputs.reserve_resources and situation.request.is_set(INPUT):
        given = kubeadm_patches.usable(situation.inputs.kubeadm_patches)
        for host in situation.nodes:
            if host.in_run and host.found:
                yield from _check_node(host, host.found, given, situation)
