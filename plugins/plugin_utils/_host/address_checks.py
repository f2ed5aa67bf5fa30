# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the nodes' addresses, and of the networks of pods and Services."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Network
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.damage_checks import diagnosed_addresses

# kubeadm's defaults for the part of the pod network that a node gets.
NODE_PREFIX = {4: 24, 6: 64}
# PodSubnetNodeMaskMaxDiff in cmd/kubeadm/app/constants/constants.go.
LARGEST_ROOM = 16


def _is_one_machine(situation: Situation, hosts: list[str]) -> bool:
    """Whether hosts that have one address are one machine by several names, and not several machines that were given one address."""
    there = [situation.hosts[host] for host in hosts]
    ways = {situation.request.variables.get(host, {}).get("ansible_host") for host in hosts}
    # Copies of one machine may have its id, and each an address of its hypervisor alone.
    known = {(host.found["condition"]["machine_id"], host.found["hostname"]) for host in there if host.found}
    return len(ways) == 1 and len(known) < 2 and not any(host.inputs.node_address for host in there)


def check_addresses(situation: Situation) -> Iterator[Problem]:
    proxies = situation.proxies
    addresses = grouped((host for host in situation.hosts.values() if host.address), lambda host: host.address)
    for address, hosts in addresses.items():
        if len(hosts) > 1 and _is_one_machine(situation, hosts):
            write = "correct ansible_host, or remove one of them from the inventory"
            yield Problem(listed(hosts), f"are the same machine, at {address}", write)
        elif len(hosts) > 1:
            yield Problem(listed(hosts), f"have the same address {address}", "give each a different cluster_node_address")
    for host in situation.hosts.values():
        if (lost := diagnosed_addresses(host, situation)) and (host.address is None or str(host.address) in lost):
            continue
        own = [str(address) for _name, address, _network in host.networks() if not address.is_loopback]
        subject = f"cluster_node_address of {host.host}"
        if host.address is None:
            # Of a host that did not answer, the reason is said already.
            if (host.in_run or host.control_plane or host in proxies) and host.host not in situation.request.silent:
                yield Problem(subject, "is not set, and the host has no known address", "write the host's address in the cluster")
        elif host.found and len(addresses[host.address]) == 1 and (not host.interface or host.address.is_loopback):
            yield Problem(subject, f"{host.address} ({host.address_source}) is on none of its networks", f"write one of {listed(own)}")


def check_families(situation: Situation) -> Iterator[Problem]:
    families = {name: [network.version for other, network in situation.subnets if other == name] for name, _network in situation.subnets}
    pods, services = families.get("cluster_pod_subnets"), families.get("cluster_service_subnets")
    if not pods or not services:
        for name in ("cluster_pod_subnets", "cluster_service_subnets"):
            # Some pod networks allocate addresses without a podSubnet.
            optional = name == "cluster_pod_subnets" and not situation.is_new and situation.inputs.pod_network not in POD_NETWORKS
            if name not in situation.refused_inputs and name not in families and not optional:
                yield Problem(name, "is empty", "write at least one network")
        return
    if pods != services:
        yield Problem(
            "cluster_service_subnets",
            f"has the families {listed(f'IPv{version}' for version in services)}, cluster_pod_subnets {listed(f'IPv{version}' for version in pods)}",
            "write networks of the same families, in the same order",
        )
        return
    # Of an address that is on none of a host's networks, that is said already.
    others = [host for host in situation.nodes if host.address and host.address.version != pods[0] and (host.interface or not host.found)]
    others = [host for host in others if not diagnosed_addresses(host, situation)]
    if others:
        has = f"has the address {others[0].address}" if len(others) == 1 else f"have addresses such as {others[0].address}"
        version = others[0].address.version if others[0].address else 0
        other = "change the order of the networks" if version in pods else f"write IPv{version} networks into cluster_pod_subnets and cluster_service_subnets"
        # An address that no host has cannot be written.
        has_one = all(any(address.version == pods[0] and not address.is_loopback for _name, address, _net in host.networks()) for host in others)
        write = f"set cluster_node_address to an IPv{pods[0]} address, or {other}" if has_one else other
        yield Problem(listed(host.host for host in others), f"{has}, but the first pod network is IPv{pods[0]}", write)
    for host in situation.nodes:
        if host in others or diagnosed_addresses(host, situation):
            continue
        if host.found and host.interface and len(pods) > 1 and host.second_address(pods[1], situation.virtual_ips.get(pods[1])) is None:
            yield Problem(
                host.host,
                f"has no IPv{pods[1]} address on {host.interface}, which a dual-stack cluster needs",
                "give it one, or write one pod network and one Service network",
            )


def check_networks(situation: Situation) -> Iterator[Problem]:
    for (name, network), (other_name, other) in itertools.combinations(situation.subnets, 2):
        if network.overlaps(other):
            yield Problem(name, f"{network} overlaps {other} of {other_name}", "write networks that do not overlap")
    # What is known of a host that was not reached is its address alone.
    of_hosts = grouped((host for host in situation.hosts.values() if host.address), lambda host: host.network or ipaddress.ip_network(str(host.address)))
    # A node of the cluster has the pods' network on its interfaces; a machine that is none yet should have it on none.
    for host in situation.hosts.values():
        networks = {network for name, address, network in host.networks() if not address.is_loopback and not is_pod_interface(name)}
        for network in networks if host.state == "clean" and not situation.is_taken_back(host) else ():
            if host.host not in of_hosts.setdefault(network, []):
                of_hosts[network].append(host.host)
    for (name, network), (of_host, hosts) in itertools.product(situation.subnets, of_hosts.items()):
        if network.overlaps(of_host):
            yield Problem(name, f"{network} overlaps {of_host}, the network of {listed(hosts)}", "write a network that nothing else uses")
    vip = situation.endpoint_address
    for name, network in situation.subnets:
        # An address of the nodes' own network is not to blame for a network that covers it all.
        if vip is not None and vip in network and not any(vip in of_host and network.overlaps(of_host) for of_host in of_hosts):
            yield Problem("cluster_endpoint_address", f"{vip} is inside {network} of {name}", "write an address outside the pods' and Services' networks")


def _flags(component: Mapping[str, Any]) -> dict[str, str]:
    """The flags that the user gives a part of the control plane."""
    return {flag["name"]: flag["value"] for flag in component.get("extraArgs", [])}


def _part_of_node(situation: Situation, network: Network) -> tuple[str, int]:
    """The flag that sets which part of a pod network each node gets, if there is one, and the prefix length of that part."""
    flags = _flags(situation.inputs.kubeadm_config.get("controllerManager", {}))
    said = {name: int(value) for name, value in flags.items() if name.startswith("node-cidr-mask-size")}
    flag = next((name for name in ("node-cidr-mask-size", f"node-cidr-mask-size-ipv{network.version}") if name in said), "")
    return flag, said.get(flag, NODE_PREFIX[network.version])


def check_room(situation: Situation) -> Iterator[Problem]:
    for network in (network for name, network in situation.subnets if name == "cluster_pod_subnets"):
        flag, of_node = _part_of_node(situation, network)
        room = 2 ** max(0, of_node - network.prefixlen)
        if flag and not 0 <= of_node - network.prefixlen <= LARGEST_ROOM:
            wrong = f"has {flag} {of_node}, and the pod network is {network}"
            yield Problem("cluster_kubeadm_config", wrong, f"write a number from {network.prefixlen} to {network.prefixlen + LARGEST_ROOM}")
        elif flag and room < len(situation.nodes):
            wrong = f"has {flag} {of_node}, with which {network} has room for {room} nodes, and there are {len(situation.nodes)}"
            yield Problem("cluster_kubeadm_config", wrong, "write a larger number, or leave it out")
        elif room < len(situation.nodes):
            yield Problem("cluster_pod_subnets", f"{network} has room for {room} nodes, and there are {len(situation.nodes)}", "write a larger network")
