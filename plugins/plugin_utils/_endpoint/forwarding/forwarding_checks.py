# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with forwarded ports, with their nodes and with their addresses."""

from __future__ import annotations

import difflib
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint.forwarding.port_claims import Claim
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import NODE_PORTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import indexed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, as_address, as_network
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_checks import PROXY
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import addresses, groups, selected
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.virtual_ips import UNUSED, _is_on_segment, _users
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, forwarded_addresses, runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

PORTS, ADDRESSES = "cluster_forwarded_ports", "cluster_forwarded_addresses"
USE_NODE_PORT = "give the application a NodePort instead, and write that as target_port"


def _numbers(situation: Situation) -> list[int]:
    return [item["port"] for item in situation.inputs.forwarded_ports]


def _forwarded(proxy: Host) -> set[int]:
    """After an interrupted run, the file and the process may differ."""
    there = proxy.found.get("forwarder") if proxy.found else None
    return {*map(int, filter(str.isdecimal, there["running"] or ())), *(one["port"] for one in there["ports"])} if there else set()


def _new(situation: Situation) -> list[int]:
    old = {port for proxy in situation.proxies if set(addresses(situation)) <= set(forwarded_addresses(proxy.found)) for port in _forwarded(proxy)}
    return [port for port in _numbers(situation) if port not in old]


def _endpoint_type(situation: Situation) -> Iterator[Problem]:
    if not situation.endpoint_type.floating:
        instead = "let your load balancer forward these ports to the nodes" if situation.endpoint_type.balanced else "use MetalLB or an endpoint of type vip"
        yield Problem(PORTS, f"is set, and cluster_endpoint_type {situation.inputs.endpoint_type} has no virtual IP", f"delete it, and {instead}")


def _nodes(situation: Situation) -> Iterator[Problem]:
    inventory = situation.inventory
    nodes, known = {*inventory.control_planes, *inventory.workers}, groups(situation)
    for item in situation.inputs.forwarded_ports:
        unknown = [name for name in item["nodes"] if name not in nodes and name not in known]
        for name in unknown:
            meant = [host.host for host in situation.nodes if name in (host.name, str(host.address))] or difflib.get_close_matches(name, [*nodes, *known], 1)
            wrong = f"has {name!r} among the nodes of a port, which is neither a node nor a group of the inventory"
            yield Problem(PORTS, wrong, f"did you mean {meant[0]}?" if meant else "write their names, without patterns")
        if not unknown and nodes.isdisjoint(host for name in item["nodes"] for host in (name, *known.get(name, ()))):
            wrong = f"port {item['port']} has no backend, since there is no node in {listed(item['nodes'])}"
            yield Problem(PORTS, wrong, "write the hosts or groups that run the application, such as nodes: control_planes")


def _former_virtual_ips(situation: Situation) -> Iterator[str]:
    cluster = situation.request.cluster
    if stored := split_endpoint(cluster["endpoint"] if cluster else None):
        yield stored[0]
    for found in situation.request.found.values():
        yield from found["old_endpoint"]["virtual"] if "old_endpoint" in found else ()
        yield from found["resolved"]["hosts_file"] if found["resolved"] and runs_pods(found) else ()
        yield from (one for daemon in found["endpoint_use"]["daemons"]["keepalived"] for one in daemon["addresses"][:1]) if "endpoint_use" in found else ()


def _address_fault(address: Address, situation: Situation) -> tuple[str, str] | None:
    if address in situation.virtual_ips.values():
        return "is a virtual IP of the endpoint", f"delete the input to share those, or {UNUSED}"
    if str(address) in _former_virtual_ips(situation):
        return "still serves the API, which would be closed there", "set it after quorum.kubeadm.change_endpoint has removed the old endpoint"
    for name, network in situation.subnets:
        if address in network:
            return f"is inside {network} of {name}", "write an address outside the pods' and Services' networks"
    owners = [host.host for host in situation.hosts.values() if host.address == address]
    # Our keepalived puts it beside the virtual IP.
    beside = [{one for _name, one, _network in proxy.networks()} for proxy in situation.proxies]
    others = (proxy for proxy, own in zip(situation.proxies, beside) if address in own and situation.endpoint_address not in own)
    owners += [proxy.host for proxy in others if str(address) not in forwarded_addresses(proxy.found)]
    if users := listed([*owners, *_users(address, situation, lambda node: node.get("addresses_taken_by", {}).get(str(address)))]):
        return f"is in use by {users}", UNUSED
    if outside := listed(proxy.host for proxy in situation.proxies if not _is_on_segment(proxy, address, situation)):
        return f"is in no network of the interface that has {situation.endpoint_address} on {outside}", "write an unused address of such a network"
    for network in (network for proxy in situation.proxies for _name, _own, network in proxy.networks() if network.num_addresses > 2):
        if address == network.network_address or (address.version == 4 and address == network.broadcast_address):
            return f"is the first or last address of {network}, which no host can use", "write one between them"
    return None


def _addresses(situation: Situation) -> Iterator[Problem]:
    for address in filter(None, map(as_address, situation.inputs.forwarded_addresses)):
        if fault := _address_fault(address, situation):
            yield Problem(ADDRESSES, f"{address} {fault[0]}", fault[1])


def _listeners(situation: Situation) -> Iterator[Problem]:
    """A socket on another address of the proxy is in nobody's way. Of one on ::, the kernel does not say whether it takes IPv4 too; most do."""
    bound = addresses(situation)
    overlapping = {*bound, "::", *("0.0.0.0" for address in bound if ":" not in address)}
    ours = {port.number: port for proxy in situation.proxies for port in situation.ports(proxy)}
    listening = {proxy.host: indexed(proxy.found["listening"] if proxy.found else (), lambda one: one["port"]) for proxy in situation.proxies}
    forwarded = {proxy.host: _forwarded(proxy) for proxy in situation.proxies}
    for port in _numbers(situation):
        if port in ours:
            other = "write another port" + ", or first move the endpoint to another with quorum.kubeadm.change_endpoint" * (port == situation.endpoint_port)
            yield Problem(PORTS, f"{ours[port].process} needs port {port} on the proxies, for {ours[port].purpose}", other)
            continue
        for proxy in situation.proxies:
            sockets = [one for one in listening[proxy.host].get(port, ()) if one["address"] in overlapping]
            # A socket has no process for a moment while the forwarder reloads.
            for process in {one["process"] for one in sockets} - ({PROXY, None} if port in forwarded[proxy.host] else set()):
                write = "remove the port from that HAProxy's configuration first" if process == PROXY else "make it listen on the host's own address only"
                yield Problem(proxy.host, f"port {port} of {PORTS} is taken by {process or 'the kernel'}", f"write another port, or {write}")


def _node_ports(situation: Situation) -> range:
    flags = situation.inputs.kubeadm_config.get("apiServer", {}).get("extraArgs", [])
    given = [flag["value"].split("-") for flag in flags if flag["name"] == "service-node-port-range"]
    return range(int(given[-1][0]), int(given[-1][1]) + 1) if given else NODE_PORTS


def _serves_node_ports(situation: Situation) -> bool:
    """Whether kube-proxy takes NodePorts at the forwarded addresses. In the mode nftables, its default is the node's own address only."""
    config = situation.inputs.kube_proxy_config
    texts = config.get("nodePortAddresses") or ([] if config.get("mode") == "nftables" else ["all"])
    networks = list(filter(None, (as_network(text, strict=False) for text in texts)))
    is_covered = any(address in network for address in filter(None, map(as_address, addresses(situation))) for network in networks)
    return any(proxy.node for proxy in situation.proxies) and ("all" in texts or is_covered)


def _diverted(ports: Sequence[int], situation: Situation) -> Iterator[Problem]:
    """NAT on a proxy that is a node would take the connections before the forwarder sees them."""
    cluster: Any = situation.request.cluster or {}
    proxies, bound = {proxy.name: proxy for proxy in situation.proxies if proxy.node}, addresses(situation)
    on_proxies: list[Claim] = [one for one in cluster.get("port_claims", ()) if proxies and one["node"] in ("", *proxies)]
    claimed, behind = indexed(on_proxies, lambda one: one["port"]), indexed(situation.inputs.forwarded_ports, lambda item: item["target_port"])
    listening = {one["port"] for proxy in proxies.values() if proxy.found for one in proxy.found["listening"] if one["address"] == str(proxy.address)}
    node_ports, serves_node_ports = _node_ports(situation), _serves_node_ports(situation)
    for port in ports:
        claims, other_port = claimed.get(port, []), f"write another port, with target_port: {port}"
        for claim in (one for one in claims if one["address"] in ("", *bound)):
            if claim["kind"] == "hostPort":
                yield Problem(PORTS, f"{port} is a hostPort of the pod {claim['name']} on the proxy {proxies[claim['node']].host}", USE_NODE_PORT)
            elif claim["kind"] == "external":
                yield Problem(PORTS, f"the Service {claim['name']} has port {port} at {claim['address']} already", USE_NODE_PORT)
            elif serves_node_ports:
                yield Problem(PORTS, f"{port} is a NodePort of the Service {claim['name']}, on the proxies too", other_port)
        # The application may not be installed yet.
        targets = [host for item in behind.get(port, ()) for host in selected(item["nodes"], situation)]
        if not targets or any(one["kind"] != "external" for one in claims) or port in listening:
            continue
        if port in NODE_PORTS and port in node_ports:
            if serves_node_ports:
                yield Problem(PORTS, f"{port} is both a port and a NodePort behind it, which the proxies serve too", other_port)
        elif both := listed(host.host for host in targets if situation.is_proxy(host)):
            write = f"leave the proxies out of nodes, or {USE_NODE_PORT}"
            yield Problem(PORTS, f"the forwarder and the application would both need port {port} on {both}", write)


def _harmful(situation: Situation) -> list[Problem]:
    return list(_endpoint_type(situation)) or [*_addresses(situation), *_listeners(situation)]


def check_forwarding(situation: Situation) -> Iterator[Problem]:
    """A pod that takes a port which is forwarded already does not keep anybody from replacing a machine."""
    if not situation.inputs.forwarded_ports or "restoring" in situation.request.procedure.aspects:
        return
    yield from _harmful(situation)
    if situation.endpoint_type.floating:
        yield from dict.fromkeys(_nodes(situation))
        yield from _diverted(_new(situation), situation)


def set_aside(situation: Situation) -> tuple[Situation, list[str]]:
    """A restore goes on without the ports if they would take somebody's address or port. Returns the warnings too."""
    problems = _harmful(situation) if situation.inputs.forwarded_ports and "restoring" in situation.request.procedure.aspects else []
    warnings = [f"{problem}. This run forwards no port: run `ansible-playbook quorum.kubeadm.site` afterwards." for problem in problems]
    return replace(situation, inputs=replace(situation.inputs, forwarded_ports=[])) if problems else situation, warnings


def _tracking(situation: Situation) -> Iterator[str]:
    """On a node, kube-proxy sets the table's size unless maxPerCore is 0. A forwarded connection takes two entries, and half should stay free."""
    given = {name: value for name, value in (situation.inputs.kube_proxy_config.get("conntrack") or {}).items() if isinstance(value, int)}
    per_core, least, needed = given.get("maxPerCore", 32768), given.get("min", 131072), 4 * situation.inputs.forwarded_max_connections
    cores = [proxy.found["condition"]["processors"] or 1 for proxy in situation.proxies if proxy.node and proxy.found]
    if per_core and cores and max(least, per_core * min(cores)) < needed:
        yield (
            "cluster_forwarded_max_connections: so many could fill the proxies' connection tracking table, and lock out the API's clients. "
            f"Lower it, or write conntrack: {{min: {needed}}} in cluster_kube_proxy_config."
        )


def warn_of_forwarding(situation: Situation) -> Iterator[str]:
    inputs = situation.inputs
    if not inputs.forwarded_ports:
        yield from [f"{ADDRESSES}: has no effect without {PORTS}."] if inputs.forwarded_addresses else []
        return
    yield from _tracking(situation)
    yield from (f"{problem}." for problem in dict.fromkeys(_nodes(situation)))
    yield from (f"{problem}." for problem in _diverted(_numbers(situation), situation))
    node_ports = _node_ports(situation) if _serves_node_ports(situation) else range(0)
    for port in (port for port in _new(situation) if port in node_ports):
        yield f"{PORTS}: {port} is in the range of NodePorts, and a Service that gets it would take over its connections."
