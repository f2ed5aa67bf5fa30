# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which metrics each host exposes, and to whom."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from typing import TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import COMPONENT_METRICS, EXPORTER, METRICS, Port
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


class PlannedMetrics(TypedDict):
    """Both are empty where no metrics are exposed."""

    networks: list[str]
    addresses: dict[str, str]


def metrics_ports(host: Host, situation: Situation) -> list[Port]:
    """The ports that Prometheus scrapes on a host."""
    scraped = {(EXPORTER, METRICS), *COMPONENT_METRICS.items()}
    own = situation.ports(host) if situation.inputs.metrics_networks else []
    return [port._replace(reached_from=("monitoring",)) for port in own if (port.process, port.number) in scraped]


def plan_metrics(situation: Situation, peers: Mapping[str, Sequence[str]]) -> PlannedMetrics:
    """`peers` has the addresses that words such as `nodes` stand for."""
    networks = list(dict.fromkeys(network for source in situation.inputs.metrics_networks for network in peers.get(source, [source])))
    return PlannedMetrics(networks=networks, addresses={name: str(host.address) for name, host in situation.hosts.items() if networks and host.address})


def warn_of_metrics(situation: Situation) -> Iterator[str]:
    given = situation.inputs.metrics_networks
    if set(given) == {"pods"}:
        yield "cluster_metrics_networks has only pods. A pod usually reaches other nodes from its own node's address: add nodes."
    excluded = [name for name, host in situation.hosts.items() if not host.in_run]
    if "nodes" in given and excluded and situation.course.joining:
        yield f"{listed(excluded)}: excluded from this run, so a Prometheus on {listed(situation.course.joining)} cannot scrape it. Run again without --limit."
    exposed: dict[str, list[str]] = {}
    for host in situation.hosts.values() if given and situation.inputs.firewall == "none" else ():
        for one in host.found["listening"] if host.found else ():
            if COMPONENT_METRICS.get(one["process"] or "") == one["port"] and not ipaddress.ip_address(one["address"]).is_loopback:
                exposed.setdefault(str(one["process"]), []).append(host.host)
    for component, hosts in exposed.items():
        yield (
            f"{component} on {listed(hosts)} serves its metrics to the network by itself, so cluster_metrics_networks does not restrict them. "
            "Remove that setting, or set cluster_firewall."
        )
