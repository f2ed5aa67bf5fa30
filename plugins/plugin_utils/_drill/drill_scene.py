# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Set the scene of one round: whether the proxies are well, who has the address, whom the fault falls on, and who watches."""

from __future__ import annotations

from typing import Any, Mapping, Sequence, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._drill.drill_faults import FAULTS, Fault
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.state_file import Worth
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import RefusedValue


def rounds_of(faults: Sequence[str], repeats: int, stacked_etcd: bool = True) -> list[tuple[int, str]]:
    """Each fault once, and then all of them again, each round with its number; without faults, all that need no load and evict no pod.

    Raises RefusedValue for a name that none of them has.
    """
    unknown = [fault for fault in faults if fault not in FAULTS]
    if unknown:
        raise RefusedValue(f"drill_faults: there is no fault {', '.join(unknown)}; there are {', '.join(FAULTS)}")
    # These faults are injected on control planes.
    impossible = [] if stacked_etcd else [fault.name for fault in FAULTS.values() if fault.target.startswith("etcd_")]
    if set(faults) & set(impossible):
        raise RefusedValue(f"drill_faults: {', '.join(impossible)} need a stacked etcd; leave them out")
    chosen = faults or [fault.name for fault in FAULTS.values() if fault.load is None and not fault.lasts and fault.name not in impossible]
    return [(repeat, fault) for repeat in range(1, repeats + 1) for fault in chosen]


class Scene(TypedDict):
    """One round before it begins."""

    problems: list[str]
    active_router: str
    target: str
    """Whom it is named after: the first of the targets."""
    targets: list[str]
    probes: list[str]
    hold: float
    readyz: str
    loses_host: bool
    address_stays: bool
    load: dict[str, Any]
    """Options of the module drill_load; empty for no load."""
    break_command: list[str]
    """What the controller runs; empty for the target's own means."""
    mend_command: list[str]


def proxy_problems(proxies: Mapping[str, Mapping[str, Any]], expected: Sequence[str], backends: int | None) -> list[str]:
    """What is wrong with the proxies, by what C(proxy_info) returned of each; `backends` is None where HAProxy cannot be asked for them."""
    problems = []
    for host in expected:
        proxy = proxies.get(host)
        if proxy is None:
            problems.append(f"{host} could not be asked")
            continue
        problems += [f"{daemon} does not run on {host}" for daemon in ("haproxy", "keepalived") if not proxy[daemon]["active"]]
        up = sum(backend["up"] for backend in proxy["haproxy"]["backends"])
        if backends not in (None, up):
            problems.append(f"{host} sees {up} of {backends} API servers")
        if proxy["worth"] is not None and proxy["worth"] < Worth.SERVES:
            problems.append(f"the proxy on {host} does not serve yet ({proxy['worth']})")
    routers = active_routers(proxies)
    if len(routers) != 1:
        problems.append(f"{' and '.join(routers) or 'nobody'} has the address")
    return problems


def active_routers(proxies: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """The hosts that have the address."""
    return [host for host, proxy in proxies.items() if proxy["holds_vip"]]


def worker_of(nodes: Mapping[str, Mapping[str, Any]], named: str) -> str:
    """Always the same worker, so that the owner's pods are evicted once. Raises RefusedValue if there is none."""
    workers = [host for host, node in nodes.items() if not node["control_plane"]]
    if not workers:
        raise RefusedValue("drill_faults: this cluster has no worker; leave the faults of a worker out")
    if named and named not in workers:
        raise RefusedValue(f"drill_worker: {named} is not a worker; write an inventory name, such as {workers[-1]}")
    return named or workers[-1]


def check_targets(faults: Sequence[str], nodes: Mapping[str, Mapping[str, Any]], worker: str) -> None:
    """Raise RefusedValue if the cluster cannot spare the machine for one of these faults."""
    targets = {FAULTS[fault].target for fault in faults}
    if "worker" in targets:
        worker_of(nodes, worker)
    if "leader" in targets and sum(node["control_plane"] for node in nodes.values()) < 3:
        raise RefusedValue("drill_faults: leader_powered_off needs three control planes; leave it out")


def targets_of(fault: Fault, repeat: int, active_router: str, etcd_leader: str, nodes: Mapping[str, Mapping[str, Any]], worker: str = "") -> list[str]:
    """The hosts on which a fault falls. API servers take turns, so that no kubelet waits ever longer before it starts one again."""
    if fault.target == "active_router":
        return [active_router] if active_router else []
    control_planes = [host for host, node in nodes.items() if node["control_plane"]]
    if fault.target == "worker":
        return [worker_of(nodes, worker)]
    if fault.target == "leader":
        return [active_router if active_router in control_planes else control_planes[(repeat - 1) % len(control_planes)]]
    if fault.target == "api_servers":
        return control_planes
    if fault.target == "api_server":
        return [control_planes[(repeat - 1) % len(control_planes)]]
    leading = [host for host in control_planes if nodes[host]["name"] == etcd_leader]
    if fault.target == "control_plane":
        # A starved proxy is right to give the address away. A follower comes first: beside a slow leader no other server is better, so nothing would be cut.
        others = sorted((host for host in control_planes if host != active_router), key=lambda host: host in leading) or control_planes
        return [others[(repeat - 1) % len(others)]]
    if fault.target == "etcd_leader" or not leading:
        return leading
    # As many as leave no quorum, those first that only follow.
    following = [host for host in control_planes if host not in leading]
    return [*following, *leading][: (len(control_planes) + 1) // 2]


def probes_of(
    given: Sequence[str], count: int, targets: Sequence[str], active_router: str, nodes: Mapping[str, Mapping[str, Any]], proxies: Sequence[str]
) -> list[str]:
    """Who measures: those that were given, or nodes outside the fault, those first that neither have nor get the address."""
    outside = [host for host in (given or nodes) if host not in (*targets, active_router)]
    if not outside and len(targets) > 1:
        # What is hit on so many hosts is a part of them, and they can still ask.
        outside = [host for host in (given or nodes) if host != active_router]
    if not given:
        outside.sort(key=lambda host: (host in proxies, nodes[host]["control_plane"]))
    return outside if given else outside[:count]


def _command(commands: Mapping[str, Sequence[str]], name: str, target: str) -> list[str]:
    """A user's command, with the target's name where it says C({host})."""
    return [word.replace("{host}", target) for word in commands.get(name, [])]


def set_scene(
    fault: str,
    repeat: int,
    found: Mapping[str, Mapping[str, Any]],
    etcd_leader: str,
    nodes: Mapping[str, Mapping[str, Any]],
    proxies: Sequence[str],
    probes: Sequence[str],
    probe_count: int,
    commands: Mapping[str, Sequence[str]],
    foreign_proxies: bool = False,
    worker: str = "",
) -> Scene:
    """Everything that a round needs to know. With problems in it, it may not begin."""
    what = FAULTS[fault]
    problems = proxy_problems(found, proxies, None if foreign_proxies else sum(node["control_plane"] for node in nodes.values()))
    active_router = (active_routers(found) or [""])[0]
    targets = targets_of(what, repeat, active_router, etcd_leader, nodes, worker)
    target = targets[0] if targets else ""
    watching = probes_of(probes, probe_count, targets, active_router, nodes, proxies)
    if not targets and what.target != "active_router":
        problems.append("etcd has no leader on a control plane")
    if not watching:
        problems.append(f"no host other than {target} is left to measure from")
    return Scene(
        problems=problems,
        active_router=active_router,
        target=target,
        targets=targets,
        hold=what.hold,
        readyz=what.readyz,
        probes=watching,
        loses_host=what.loses_host,
        address_stays="moves" in what.undisturbed,
        load={"lists": what.load.lists, "direct_lists": targets * what.load.direct_lists} if what.load else {},
        break_command=_command(commands, what.breaks, target),
        mend_command=_command(commands, what.mends, target) if commands.get(what.breaks) else [],
    )
