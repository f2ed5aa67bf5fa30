# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of the plan that belongs to `change_endpoint`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.change.proxy_daemons import HAPROXY, KEEPALIVED
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall import Opening
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import follows_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.firewall_rules import old_endpoint_openings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.change import Change, change_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.daemons import Running
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.change_endpoint.endpoints import Server, use


def todo(situation: Situation) -> list[str]:
    """The nodes to visit. It is asked before the checks that depend on them."""
    change = change_of(situation)
    return [host.host for host in change.visited] if change else []


def stops_api_server(situation: Situation, host: Host) -> bool:
    change = change_of(situation)
    return change is not None and bool(change.flags(host))


def _stopped(host: Host, daemons: Iterable[Running]) -> list[dict[str, str]]:
    return [{"name": one.name, "manifest": one.daemon["manifest"]} for one in daemons if one.host is host]


def _openings(change: Change, host: Host) -> Iterator[Opening]:
    """What the old endpoint needs of a firewall until the last stage."""
    daemons = use(host)["daemons"]
    old = change.endpoints.ports if daemons[HAPROXY] or change.daemons.further_binds(host) else set()
    direct = {one.port for one in change.endpoints.old if host.control_plane and one.port == ports.API_SERVER}
    return old_endpoint_openings(host, old | direct, bool(daemons[KEEPALIVED]))


def _entries(change: Change, host: Host) -> dict[str, list[dict[str, str]]]:
    """A node's lines in /etc/hosts before its visit, after it, and at the end. A name that the node is using moves only with its kubeconfigs."""
    endpoints, there = change.endpoints, use(host)["own_entries"]
    both = [*endpoints.entry(host), *(entry for entry in there if entry["name"] != endpoints.new.host)]
    is_used = any(f"//{endpoints.new.host}:" in f"{url}:" for url in use(host)["kubeconfigs"].values())
    return {"before": there if is_used else both, "visited": both, "last": endpoints.entry(host)}


def _work(change: Change, host: Host) -> dict[str, Any]:
    endpoints, daemons = change.endpoints, change.daemons
    # No other proxy takes the address from the only one.
    kept = {*daemons.virtual, *(daemons.vips if change.situation.proxies == [host] else [])}
    return {
        "record": endpoints.record(host, daemons.virtual),
        "added_names": change.added_names(host) if host.control_plane else [],
        "removed_names": change.removed_names(host) if host.control_plane and not use(host)["cannot_sign"] else [],
        "flags": change.flags(host),
        "displaced": _stopped(host, daemons.displaced),
        "kept_addresses": sorted(kept),
        "further_binds": daemons.further_binds(host),
        "retired": _stopped(host, daemons.retired),
        "target": endpoints.targets(host)[0] if host.node else "",
        "entries": _entries(change, host) if host.node else {},
        "old_peers": [str(peer) for peer in endpoints.old_peers(host)],
    }


def _stages(change: Change) -> dict[str, list[str]]:
    """The hosts of each stage, by the name of its task file."""
    situation, daemons, every = change.situation, change.daemons, change.endpoints.hosts
    primary, holders = [situation.hosts[situation.course.primary]], daemons.holders
    serving = [host for host in every if situation.proxies and (situation.is_proxy(host) or host.control_plane)]
    last = not change.keeps_old
    stages = {
        "record": every,
        "certificates": situation.control_planes,
        "standbys": [host for host in every if host not in holders and _stopped(host, daemons.displaced)],
        "serve": [host for host in serving if host not in holders],
        "hand_over": holders,
        "reach": situation.nodes,
        "config_maps": primary,
        "kube_proxy": primary,
        "unused": situation.nodes if last else [],
        "retire": every if last else [],
        "forget": every if last else [],
    }
    return {name: [host.host for host in hosts] for name, hosts in stages.items()}


def _probed(change: Change, server: Server, addresses: dict[str, list[str]]) -> dict[str, Any]:
    """Where each node's probe would connect, by address: names move during the run."""
    return {"name": server.host, "port": server.port, "addresses": {host.host: (addresses[host.host] or [server.host])[0] for host in change.situation.nodes}}


def planned(situation: Situation) -> dict[str, Any]:
    """`unnamed` is empty since the stages write /etc/hosts themselves, with the old name beside the new one."""
    change = change_of(situation)
    if change is None:
        return {}
    endpoints, nodes = change.endpoints, situation.nodes
    new = _probed(change, endpoints.new, {host.host: endpoints.targets(host) for host in nodes})
    old = _probed(change, endpoints.in_use[0], {host.host: use(host)["addresses"] for host in nodes})
    # Once the ConfigMaps have the new name, a node that was visited no longer tells where the old one is, and the new endpoint serves.
    is_under_way = bool(endpoints.records) and situation.has_endpoint_already and (bool(endpoints.old) or change.has_moved)
    since = endpoints.record(nodes[0], ())["since"]
    return {
        "unnamed": [],
        "change_endpoint": {
            "server": f"https://{change.described['controlPlaneEndpoint']}",
            "id": f"{since} {situation.inputs.endpoint_type} {endpoints.new} {situation.inputs.endpoint_address}".strip(),
            "daemon_sets": endpoints.references["daemon_sets"],
            "pod_network_follows": any(follows_endpoint(situation, pod) for pods in endpoints.references["pods"].values() for pod in pods),
            "stages": _stages(change),
            "hosts": {host.host: _work(change, host) for host in endpoints.hosts},
            "openings": {host.host: list(_openings(change, host)) for host in endpoints.hosts},
            "documents": {"beside_old": change.document(with_old_names=True), "last": change.document(with_old_names=False)},
            "probed": {"first": new if is_under_way else old, "then": new},
        },
    }
