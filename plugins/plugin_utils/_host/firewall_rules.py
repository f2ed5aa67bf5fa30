# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts of a cluster have to reach which others: what each firewall lets in, and what is tried before machines join."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.firewall import EVERYBODY, Opening
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import NodeTraffic, Peer, Port
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.calico_manifest import ENCAPSULATIONS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import forwarding, selected
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.old_endpoint import kept_on
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.document_checks import FIREWALL_PEERS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import node_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._metrics.metrics import metrics_ports
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

NODES, PODS, CONTROL_PLANES, PROXIES = FIREWALL_PEERS
SOURCES: dict[Peer, list[str]] = {
    "control planes": [CONTROL_PLANES],
    # A pod comes to its own node by its own address, and to others mostly by its node's.
    "every node": [NODES, PODS],
    "proxies": [PROXIES],
    "client": [EVERYBODY],
    # Only the user knows where that is: cluster_metrics_networks.
    "monitoring": [],
    # It runs on any node, if there is one.
    "metrics-server": [NODES, PODS],
}


# Its ufw is 0.36.1.
UFW_WITHOUT_VRRP = ("ubuntu", "22.04")


class Place(TypedDict):
    """A port that a host has to reach."""

    host: str
    address: str
    port: int
    purpose: str


class PlannedFirewall(TypedDict):
    """What the firewalls let in; see _plan/README.md."""

    peers: dict[str, list[str]]
    openings: dict[str, list[Opening]]
    ssh_ports: dict[str, list[int]]


def _addresses(hosts: Sequence[Host], situation: Situation) -> list[str]:
    """The addresses from which hosts speak to each other; of those that this run does not reach, the cluster knows them."""
    living = situation.request.cluster
    known = {node["name"]: node["addresses"] for node in living["nodes"]} if living else {}
    every = [address for host in hosts for address in [*node_addresses(host, situation), *known.get(host.name, [])] if address not in former(host.found)]
    return list(dict.fromkeys(address for address in every if as_address(address)))


def _node_traffic(situation: Situation) -> Iterator[NodeTraffic]:
    """What the pod network sends from node to node; of one without a name, the user knows that."""
    name = situation.inputs.pod_network
    yield from _calico_traffic(situation) if name == "calico" else ()
    yield from POD_NETWORKS[name].traffic if name in POD_NETWORKS else ()


def _calico_traffic(situation: Situation) -> Iterator[NodeTraffic]:
    inputs = situation.inputs
    encapsulation = ENCAPSULATIONS[inputs.calico_encapsulation]
    backend = encapsulation.backends[0] if inputs.calico_backend == "auto" else inputs.calico_backend
    if encapsulation.vxlan != "Never":
        yield ports.VXLAN
    if encapsulation.ipip != "Never":
        yield ports.IP_IN_IP
    if backend == "bird":
        yield ports.BGP


def _reached(host: Host, situation: Situation) -> Iterator[Port]:
    """The ports of a host that others have to reach."""
    # Without an endpoint of ours that can be reached from outside, clients come to the API servers themselves.
    is_entrance = situation.endpoint_type.proxy_address != "*"
    for port in situation.ports(host):
        if host.etcd_only and port.reached_from:
            yield port._replace(reached_from=("etcd hosts", *(port.reached_from if port.number == ports.ETCD_CLIENTS else ())))
        elif port.reached_from and port.address != "127.0.0.1":
            yield port._replace(reached_from=(*port.reached_from, "client")) if port.number == ports.API_SERVER and is_entrance else port


def old_endpoint_openings(host: Host, numbers: Iterable[int], keepalived: bool) -> Iterator[Opening]:
    """What an old endpoint needs until `change_endpoint` has removed it."""
    for number in sorted(numbers):
        yield Opening(purpose="the old endpoint", protocol="tcp", port=str(number), sources=[EVERYBODY])
    if keepalived:
        yield Opening(purpose="the old endpoint", protocol="vrrp", port="", sources=[NODES, PROXIES])
    if host.control_plane:
        yield Opening(purpose="the old endpoint", protocol="tcp", port=str(ports.API_HEALTH), sources=[NODES])


def _openings(host: Host, situation: Situation, vrrp_peers: Sequence[str]) -> Iterator[Opening]:
    named: dict[Peer, list[str]] = {**SOURCES, "etcd hosts": _addresses(dedicated.hosts(situation), situation) if host.etcd_only else []}
    named["monitoring"] = situation.inputs.metrics_networks
    for port in (*_reached(host, situation), *metrics_ports(host, situation)):
        sources = list(dict.fromkeys(source for peer in port.reached_from for source in named[peer]))
        yield Opening(purpose=port.purpose, protocol="tcp", port=str(port.number), sources=[EVERYBODY] if EVERYBODY in sources else sources)
    if vrrp_peers:
        yield Opening(purpose="VRRP", protocol="vrrp", port="", sources=list(vrrp_peers))
    for traffic in _node_traffic(situation) if host.node else ():
        yield Opening(purpose=traffic.purpose, protocol=traffic.protocol, port=traffic.port, sources=[NODES])
    for given in host.inputs.firewall_ports:
        number, _slash, protocol = given["port"].partition("/")
        yield Opening(purpose="cluster_firewall_ports", protocol=protocol, port=number, sources=given.get("from", [EVERYBODY]))
    if host.found and (old := kept_on(host, situation)):
        yield from old_endpoint_openings(host, {one["port"] for one in host.found["listening"]}.intersection(old["ports"]), old["keepalived"])


def _add_forwarded(openings: Mapping[str, list[Opening]], situation: Situation) -> None:
    inputs = situation.inputs
    for proxy in situation.proxies:
        for item in inputs.forwarded_ports:
            openings[proxy.host].append(Opening(purpose="a forwarded port", protocol="tcp", port=str(item["port"]), sources=[EVERYBODY]))
    # There, an opening would take a port that is open from all its other clients.
    is_open = inputs.firewall == "nftables" and inputs.firewall_default == "accept"
    for item in inputs.forwarded_ports:
        for number in sorted({item["target_port"], *([item["health_check"]["port"]] if item["health_check"] else [])}):
            behind = Opening(purpose="the target of a forwarded port", protocol="tcp", port=str(number), sources=[PROXIES])
            for own in (openings[host.host] for host in selected(item["nodes"], situation)):
                if behind not in own and (not is_open or any(_covers(opening, number) for opening in own)):
                    own.append(behind)


def _covers(opening: Opening, number: int) -> bool:
    first, _dash, last = opening["port"].partition("-")
    return opening["protocol"] == "tcp" and int(first) <= number <= int(last or first)


def _ssh_ports(host: Host, variables: Mapping[str, Any]) -> list[int]:
    """Where SSH can be reached: on some systems no sshd listens, but systemd for it (ssh.socket), also at a port that a router translates."""
    listening = host.found["listening"] if host.found else []
    sshd, systemd = ([one["port"] for one in listening if one["process"] == name] for name in ("sshd", "systemd"))
    return sorted({int(variables.get("ansible_port") or 22), *(sshd or systemd)})


def plan_firewall(situation: Situation, vrrp_peers: Mapping[str, Sequence[str]]) -> PlannedFirewall:
    """What each host lets in; `vrrp_peers` are the addresses from which a proxy hears the others."""
    hosts = list(situation.hosts.values())
    openings = {host.host: list(_openings(host, situation, vrrp_peers.get(host.host, ()))) for host in hosts}
    if forwarding(situation):
        _add_forwarded(openings, situation)
    return PlannedFirewall(
        peers={
            NODES: _addresses(situation.nodes, situation),
            PODS: list(situation.inputs.pod_subnets),
            CONTROL_PLANES: _addresses(situation.control_planes, situation),
            PROXIES: _addresses(situation.proxies, situation),
        },
        openings=openings,
        ssh_ports={host.host: _ssh_ports(host, situation.request.variables.get(host.host, {})) for host in hosts},
    )


def _is_new(port: Port, host: Host) -> bool:
    """Whether a member is about to get a health reporter, on which HAProxy then depends."""
    return port.process == ports.REPORTER and host.found is not None and all(one["port"] != port.number for one in host.found["listening"])


def plan_places(situation: Situation) -> dict[str, list[Place]]:
    """What is tried from each host of the run: of a machine that joins all that it has to reach, and all who have to reach it; to verify, everything.

    Workers need nothing of each other that cannot wait. A host that does not answer has another problem.
    """
    procedure = situation.request.procedure
    joining = {host for host, step in situation.course.steps.items() if step != "none"} | {host.host for host in dedicated.joining(situation)}
    hosts = [host for host in situation.hosts.values() if host.found and host.address]
    # What a cluster does without is not tried: monitoring, metrics-server, clients on other machines.
    peers: dict[Peer, set[str]] = {
        "every node": {host.host for host in situation.nodes},
        "control planes": {host.host for host in situation.control_planes},
        "proxies": {host.host for host in situation.proxies},
        "etcd hosts": {host.host for host in dedicated.hosts(situation)},
    }
    # A node's own HAProxy serves no other host.
    serving = peers["control planes"] | peers["etcd hosts"] | (peers["proxies"] if situation.endpoint_type.proxy_address == "*" else set())
    places: dict[str, list[Place]] = {host.host: [] for host in hosts}
    if not procedure.tests_all_ports and not procedure.gives_steps:
        return places
    servers = [host for host in hosts if host.host in serving]
    for target in hosts:
        for port in _reached(target, situation):
            for source in hosts if target.host in serving else servers:
                pair = {source.host, target.host}
                needed = source is not target and any(source.host in peers.get(peer, ()) for peer in port.reached_from)
                if needed and (procedure.tests_all_ports or pair & joining or _is_new(port, target)):
                    places[source.host].append(Place(host=target.host, address=str(target.address), port=port.number, purpose=port.purpose))
    return places


def _joining(situation: Situation) -> list[str]:
    return [*situation.course.joining, *(host.host for host in dedicated.joining(situation))]


def _unaware(situation: Situation) -> list[Host]:
    """The hosts that this run excludes, and whose firewalls therefore do not let in who joins."""
    joins = situation.inputs.firewall != "none" and _joining(situation) and not situation.course.initialise
    return [host for host in situation.hosts.values() if not host.in_run] if joins else []


def _lets_in(host: Host, situation: Situation) -> bool:
    """Whether it is a dedicated etcd host that one of the joining hosts connects to."""
    return host.etcd_only and bool(dedicated.joining(situation) or situation.joining_as(control_plane=True))


def check_firewall(situation: Situation) -> Iterator[Problem]:
    """What cannot be opened."""
    if situation.inputs.firewall == "ufw" and ports.IP_IN_IP in _node_traffic(situation):
        yield Problem(
            "cluster_calico_encapsulation",
            f"{situation.inputs.calico_encapsulation} needs IP in IP, which ufw cannot let in",
            "write vxlan, or another cluster_firewall",
        )
    old = [host.host for host in situation.proxies if host.found and (host.found["system"]["id"], host.found["system"]["version_id"]) == UFW_WITHOUT_VRRP]
    if situation.inputs.firewall == "ufw" and situation.endpoint_type.floating and old:
        yield Problem(f"cluster_firewall: ufw on {listed(old)}", "ufw before 0.36.2 cannot let VRRP in", "write nftables")
    serving = [host.host for host in _unaware(situation) if host.found and (host.control_plane or situation.is_proxy(host) or _lets_in(host, situation))]
    if serving:
        yield Problem(
            listed(_joining(situation)),
            f"joins, but this run excludes {listed(serving)}, whose firewall has to let it in",
            "add them to --limit, or run without it",
        )


def warn_of_firewalls(situation: Situation) -> Iterator[str]:
    """Firewalls that are left to somebody."""
    unaware = [host.host for host in _unaware(situation)]
    if unaware:
        yield f"{listed(unaware)}: excluded from this run, so its firewall does not let in {listed(_joining(situation))}. Run again without --limit."
    is_known = situation.inputs.pod_network in POD_NETWORKS
    if situation.inputs.firewall != "none" and not is_known and not any(host.inputs.firewall_ports for host in situation.nodes):
        yield (
            f"cluster_firewall is {situation.inputs.firewall}, and which ports your pod network needs between nodes is not known here. Write them into "
            'cluster_firewall_ports, such as [{port: 8472/udp, from: [nodes]}].'
        )
