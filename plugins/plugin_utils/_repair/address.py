# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts that came back with another address.

A move has two steps. The first changes the host's own files and needs no cluster. The second follows once etcd is whole, and tells the other hosts.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.authorities import CLUSTER, ETCD
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.constraints import forbidden
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import ETCD_CLIENTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import url_host
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.address import NODE_IP, PEER
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_REPAIR, listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.lineage import signer
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES, EndpointType
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import address_choice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.former_addresses import former, gone, in_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import runs_pods
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.cause import ETCD_LINES, NODE_LINES, Cause, Rank, Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.etcd.quorum import RESTORE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.facts import Facts, Machine

# By host, the new address for each former one; empty where it is not certain.
Moves = Mapping[str, Mapping[str, str]]


def _serves(machine: Machine) -> bool:
    return machine.control_plane or machine.etcd


def _read(facts: Facts, host: str) -> Any:
    return facts.found[host]["damage"]["address"]


def _has_moved(facts: Facts, host: str) -> bool:
    found, read = facts.found[host], _read(facts, host)
    # A kubelet runs with a --node-ip that the host never had, and then does not report it.
    nodes = facts.cluster["nodes"] if facts.cluster and gone(found) else []
    unreported = any(node["name"] == facts.hosts[host].name and set(node["addresses"]).isdisjoint(gone(found)) for node in nodes)
    never_had = unreported and all(flag == NODE_IP for flag, addresses in read["flags"].items() if set(addresses) & set(gone(found)))
    return runs_pods(found) and bool(in_files(found)) and bool(read["former"] or (gone(found) and not never_had))


def _new_address(facts: Facts, machine: Machine, old: str) -> str:
    found = facts.found[machine.host]
    virtual = (facts.inputs.get("endpoint_address"), facts.inputs.get("endpoint_second_address"), *facts.inputs.get("forwarded_addresses", ()))
    interface: list[Any] = next((one["addresses"] for one in found["interfaces"] if machine.address in [own["address"] for own in one["addresses"]]), [])
    prefixes = {one["address"]: one["prefix"] for one in interface if (":" in one["address"]) == (":" in old)}
    if machine.address not in prefixes:
        if (":" in old) == (":" in in_files(found)[0]):
            return ""
        # The second family of a dual-stack node.
        others = [one for one in prefixes if one in in_files(found)] or [one for one in prefixes if one not in virtual]
        return others[0] if len(others) == 1 else ""
    if machine.address in in_files(found):
        # Unless a move has begun, `old` may be that of a further interface, such as one for etcd.
        is_beside = ipaddress.ip_address(old) in ipaddress.ip_network((machine.address, prefixes[machine.address]), strict=False)
        return machine.address if is_beside or old in _read(facts, machine.host)["former"] else ""
    return machine.address if machine.address_source in (address_choice.INPUT, address_choice.MOVED) else ""


def _obstacles(facts: Facts, moves: Moves, host: str) -> Iterator[str]:
    """What the owner has to do before a host can be moved."""
    machine, read = facts.hosts[host], _read(facts, host)
    own = [ipaddress.ip_interface((one["address"], one["prefix"])) for interface in facts.found[host]["interfaces"] for one in interface["addresses"]]
    for old, new in moves[host].items():
        if not new:
            is_main = (":" in old) == (":" in in_files(facts.found[host])[0])
            otherwise = f"set cluster_node_address of {host} to the new one" if is_main else "leave one address of that family on the node's interface"
            yield f"if an interface is down, bring it up with {old}; if the address has changed permanently, {otherwise}"
        # Raft messages for one member would reach another.
        for other in (one for one in moves if one != host and new in moves[one] and _serves(machine) and _serves(facts.hosts[one])):
            yield f"{new} is the former address of {other}: give {host} its own former address, or one that no control plane or etcd host has had"
        for name in (one for one in ("endpoint_name", "endpoint_address") if facts.inputs.get(one) == old):
            yield f"set cluster_{name} to {new}: the endpoint is this host's address"
        if unsigned := [path for path, names in read["without_ca_key"].items() if old in names and new not in names and (machine.etcd or "etcd/" not in path)]:
            yield f"put the CA's key on {host}, or have your CA issue {listed(unsigned)} for {new}"
        signers = [one for name, signs in ((CLUSTER, machine.control_plane), (ETCD, machine.etcd)) if signs for one in signer(facts.found[host], name)]
        if new and forbidden(signers, [new]):
            yield f"the name constraints of the cluster's CAs do not allow {new}: give {host} its former address {old}, or another one that they allow"
    vip = facts.inputs.get("endpoint_address")
    if vip and machine.proxy and _endpoint_type(facts).floating and not any(str(one.ip) != vip and ipaddress.ip_address(vip) in one.network for one in own):
        yield f"give {host} an address in the network of the virtual IP {vip}"
    members = [one.host for one in facts.hosts.values() if one.etcd]
    away = [one for one in members if one in moves and set(_read(facts, one)["flags"].get(PEER, ())) & set(gone(facts.found[one]))]
    # A member that has moved reaches only those that have not, and needs a majority with them.
    lacking = len(members) // 2 - (len(members) - len(away))
    if host in away and lacking > 0:
        yield (
            f"the etcd members cannot find each other. On {lacking} of {listed(away)}, add the former address beside the new one, so that the other members "
            f"can reach it, and run `{facts.command}`; then remove that address, and repeat the command. If that is impossible, {RESTORE}"
        )
    if not all(facts.hosts[one].in_run for one in _concerned(facts, [host])):
        yield f"{RUN_REPAIR} without --limit, because other hosts need the new address too"


def _endpoint_type(facts: Facts) -> EndpointType:
    return ENDPOINT_TYPES[facts.inputs["endpoint_type"]]


def _concerned(facts: Facts, moved: list[str]) -> list[str]:
    """The hosts that have the address of one of these. Only firewalls and the metrics exporter know that of a plain worker."""
    is_known = any(_serves(facts.hosts[host]) or (facts.hosts[host].proxy and _endpoint_type(facts).floating) for host in moved)
    return list(facts.hosts) if is_known or facts.inputs["firewall"] != "none" or facts.inputs["metrics_networks"] else moved


def _step(facts: Facts, tasks: str, moves: Moves, hosts: list[str]) -> Step:
    machines = [facts.hosts[host] for host in moves]
    shared = {old: new for one in machines if _serves(one) for old, new in moves[one.host].items()}
    arguments = {
        "moves": moves,
        "shared": shared,
        "nodes": {one.name: list(moves[one.host]) for one in machines if one.node},
        "etcd_endpoints": [f"https://{url_host(one.address)}:{ETCD_CLIENTS}" for one in facts.hosts.values() if one.etcd and one.address],
        "is_endpoint": any(one.control_plane and (not _endpoint_type(facts).named or facts.inputs["endpoint_name"] == one.address) for one in machines),
    }
    # A node that has yet to join is left to `site`.
    present = [host for host in hosts if host in facts.found and (runs_pods(facts.found[host]) or (facts.hosts[host].proxy and not facts.hosts[host].node))]
    return Step(tasks, present, arguments)


def _cause(facts: Facts, kind: str, moves: Moves, title: str, remedy: str, **fields: Any) -> Cause:
    evidence = []
    for host, own in moves.items():
        for old, new in own.items():
            flags = [flag for flag, addresses in _read(facts, host)["flags"].items() if old in addresses]
            was = f"{old} is in {listed(flags)}, but on none of its interfaces" if flags else f"a repair has begun to move it from {old}"
            evidence.append(f"{host}: {was}" + (f"; it has {new} now" if new else ""))
    lines = ETCD_LINES if any(_serves(facts.hosts[host]) for host in moves) else NODE_LINES
    explains = (*lines, "HAProxy", "Metrics are", "The endpoint's name", "The cluster is what")
    return Cause(kind, list(moves), title, evidence, remedy, explains=explains, refuses=True, **fields)


def _left_to_owner(facts: Facts, moves: Moves) -> str:
    backends = [f"{old} with {new}" for host in moves if facts.hosts[host].control_plane for old, new in moves[host].items()]
    silent = [host for host in _concerned(facts, list(moves)) if host in facts.silent]
    balancer = f"; in your load balancer or DNS, replace {listed(backends)} yourself" if backends and _endpoint_type(facts).balanced else ""
    when = f"when {listed(silent)} {verb(silent, 'answers', 'answer')} again" if silent else "afterwards"
    return f"{balancer}; {when}, {facts.run_apply}, which updates a fetched kubeconfig and the proxies' settings"


def diagnose(facts: Facts) -> Iterator[Cause]:
    """Hosts move together: a majority of etcd may depend on that."""
    moved = [facts.hosts[host] for host in facts.damage("address") if _has_moved(facts, host)]
    # A host may return to its former address in the middle of a move.
    moves = {one.host: {old: new for old in former(facts.found[one.host]) if (new := _new_address(facts, one, old)) != old} for one in moved}
    advice = {host: next(_obstacles(facts, moves, host), "") for host in moves}
    for remedy in dict.fromkeys(filter(None, advice.values())):
        stuck = {host: moves[host] for host in moves if advice[host] == remedy}
        yield _cause(
            facts, "address-gone", stuck, "the address that the cluster uses is no longer on the host", remedy, rank=Rank.FILES, holds_back=list(stuck)
        )
    begun = {host: moves[host] for host in moves if not advice[host] and _read(facts, host)["restarted"] and not gone(facts.found[host])}
    if fresh := {host: moves[host] for host in moves if not advice[host] and host not in begun}:
        yield _cause(
            facts,
            "address-changed",
            fresh,
            "the address has changed",
            f"replace the former address with the new one throughout the cluster{_left_to_owner(facts, fresh)}",
            cost="the kubelet, static pods, kube-proxy and the pod network restart there; etcd's data, the Node and its pods stay",
            rank=Rank.FILES,
            step=_step(facts, "address_files.yml", fresh, list(fresh if facts.inputs["firewall"] == "none" else facts.hosts)),
            holds_back=list(fresh),
        )
    if begun:
        can_finish = facts.cluster is not None or any(_serves(facts.hosts[host]) for host in begun)
        restarts = "; the API servers restart one at a time" if any(not facts.hosts[host].node for host in begun) else ""
        yield _cause(
            facts,
            "address-unannounced",
            begun,
            "the cluster still uses the former address",
            f"give the new address to the rest of the cluster{'' if can_finish else ', once an API server answers'}{_left_to_owner(facts, begun)}",
            cost=f"kube-proxy and the pod network restart there{restarts}",
            step=_step(facts, "address_cluster.yml", begun, _concerned(facts, list(begun))) if can_finish else None,
        )
