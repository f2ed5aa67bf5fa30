# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hosts of the cluster, with their names and addresses."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import Any, TypeVar
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.helm.program import ARCHITECTURES
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import has_expired
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd_facts import EtcdFacts
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, Cluster
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES, State
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, Network, as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import address_choice, former_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.address_choice import Candidate, Choice, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.procedure_run import Run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node, Request

Key = TypeVar("Key")

# Other distributions of Kubernetes, by the process that listens there: what each is called, and what takes it off a machine.
OTHER_KUBERNETES = {
    "k3s-server": ("k3s", "k3s-uninstall.sh"),
    "k3s-agent": ("k3s", "k3s-agent-uninstall.sh"),
    "rke2": ("RKE2", "rke2-uninstall.sh"),
    "kubelite": ("MicroK8s", "snap remove --purge microk8s"),
    "k0s": ("k0s", "k0s stop && k0s reset"),
}

# PROC_PID_INIT_INO in include/linux/proc_ns.h: the PID namespace of a machine that is no container.
ROOT_PID_NAMESPACE = "4026531836"

NO_ETCD = EtcdFacts(ca_hash=None, has_ca_key=False, dedicated=False, name=None, address=None)


def _etcd_facts(found: Node | None) -> EtcdFacts:
    return found.get("etcd", NO_ETCD) if found else NO_ETCD


def runs_pods(found: Mapping[str, Any]) -> bool:
    """Tell whether a host's kubelet runs pods of the cluster, or a dedicated etcd's member."""
    return found["state"] in MEMBER_STATES or found.get("etcd", NO_ETCD)["address"] is not None


def members_of(request: Request) -> list[Member]:
    """The members of the etcd that the collection runs, as far as the cluster tells of them."""
    if request.cluster is None:
        return []
    return request.cluster["external_etcd"]["members"] if request.etcd_hosts and "external_etcd" in request.cluster else request.cluster["etcd_members"]


def forwarded_addresses(found: Mapping[str, Any] | None) -> list[str]:
    """The addresses of a proxy's forwarded ports, which come and go, and so are never its own."""
    return list(found["forwarder"]["addresses"]) if found and "forwarder" in found else []


def _networks(found: Node | None) -> Iterator[tuple[str, Address, Network]]:
    for interface in found["interfaces"] if found else []:
        for entry in interface["addresses"]:
            address = ipaddress.ip_interface(f"{entry['address'].partition('%')[0]}/{entry['prefix']}")
            yield interface["name"], address.ip, address.network


@dataclass(frozen=True)
class Host:
    """One host of the cluster."""

    host: str
    control_plane: bool
    node: bool
    """Whether it is to be a node of the cluster; a proxy of a separate group is not."""
    in_run: bool
    inputs: HostInputs
    found: Node | None
    name: str
    address: Address | None
    address_source: str
    """Where the address comes from, as a message about it says it."""
    other_addresses: tuple[Candidate, ...] = ()
    """Of a new node, the addresses that the inventory points to and that it does not get."""
    address_is_ambiguous: bool = False
    also_worker: bool = False
    """Whether it is a control plane that has no taint because it is in the group workers too."""
    etcd_only: bool = False
    """Whether it is a dedicated etcd host, which has a kubelet and is no node."""
    known_addresses: tuple[Address, ...] = ()
    """Those that its Node has, and those that the inventory has for it."""

    @property
    def state(self) -> State | None:
        return self.found["state"] if self.found else None

    @property
    def etcd(self) -> EtcdFacts:
        return _etcd_facts(self.found)

    @property
    def in_service(self) -> bool:
        return self.found is not None and runs_pods(self.found)

    @property
    def ca_hash(self) -> str | None:
        return self.found["ca_hash"] if self.found else None

    @property
    def architecture(self) -> str:
        """As Kubernetes names it; empty for a host that was not asked."""
        machine = self.found["system"]["architecture"] if self.found else ""
        return ARCHITECTURES.get(machine, machine)

    @property
    def has_own_runtime(self) -> bool:
        """Whether its container runtime is its owner's, and left alone."""
        return self.inputs.container_runtime == "existing"

    @property
    def lacks_node_ip(self) -> bool:
        """Whether it is a member whose kubelet chooses its address by itself, as kubeadm lets it by default."""
        return self.found is not None and self.state in MEMBER_STATES and not self.found["kubelet"].get("has_node_ip", True)

    def expired(self, now: datetime) -> list[str]:
        """The certificates on the host that are no longer valid."""
        return [certificate["name"] for certificate in (self.found["certificates"] if self.found else []) if has_expired(certificate, now)]

    @property
    def etcd_is_empty(self) -> bool:
        """Whether there is no data of an etcd; a file system of its own has a directory for what `e2fsck` recovers."""
        return self.found is None or set(self.found["condition"]["leftovers"]["etcd"]) <= {"lost+found"}

    @property
    def other_kubernetes(self) -> str:
        """On a machine that is to be a node, the process of another distribution, which has ports, interfaces and files of one; empty where there is none."""
        listening = self.found["listening"] if self.found and self.node and self.state == "clean" else []
        return next((one["process"] for one in listening if one["process"] in OTHER_KUBERNETES), None) or ""

    def networks(self) -> Iterator[tuple[str, Address, Network]]:
        """Each address on the host's interfaces, with the interface and the network it is in."""
        return iter(self._parsed_networks)

    @cached_property
    def _parsed_networks(self) -> list[tuple[str, Address, Network]]:
        return list(_networks(self.found))

    @property
    def interface(self) -> str:
        """The interface that carries the host's address; empty when it is not known."""
        return next((name for name, address, _network in self.networks() if address == self.address), "")

    @property
    def network(self) -> Network | None:
        return next((network for _name, address, network in self.networks() if address == self.address), None)

    def second_address(self, version: int, vip: Address | None) -> Address | None:
        """The address of another family on the same interface, for a dual-stack cluster; not the virtual one, which comes and goes."""
        own = [address for name, address, _network in self.networks() if name == self.interface and address.version == version and address != vip]
        own = [address for address in own if str(address) not in forwarded_addresses(self.found)]
        # The kernel lists the newest IPv6 address first.
        return next((address for address in (*self.known_addresses, *own) if address in own), None)


def name_in_files(found: Node | None) -> str | None:
    """The name of a Node or of a dedicated etcd member."""
    return (found["node_name"] or _etcd_facts(found)["name"]) if found else None


def node_name(host: str, found: Node | None, cluster: Cluster | None) -> str:
    """A member keeps its name; an inventory that names hosts by their addresses leaves the host's own name, which the cluster knows of one that is silent."""
    if own := name_in_files(found):
        return own
    if as_address(host) is None:
        return host
    known = [node["name"] for node in cluster["nodes"] if host in node["addresses"]] if cluster and not found else []
    return found["hostname"] if found else known[0] if known else host


def _outward(found: Node, vip: Address | None) -> str | None:
    """The address of the default route; not the virtual one where there is another, which the kernel sends from if it has the network's prefix length."""
    if vip is None or as_address(found["default_address"] or "") != vip:
        return found["default_address"]
    beside = (one["address"] for interface in found["interfaces"] if interface["name"] == found["default_interface"] for one in interface["addresses"])
    return next((text for text in beside for address in [as_address(text)] if address and address != vip and address.version == vip.version), str(vip))


def _candidates(*sources: tuple[Any, str]) -> list[Candidate]:
    """Those of some values that are addresses, each with its source."""
    return [Candidate(address, source) for text, source in sources for address in [as_address(str(text).strip())] if address]


def _in_family(machine: Machine, found: Node | None, family: int) -> Machine:
    """On a host with both families, the default route that counts is that of the cluster's first family."""
    if found is None or machine.default is None or machine.default.version == family:
        return machine
    routed = [route["interface"] for route in found["routes"] if route["network"] == ("::/0" if family == 6 else "0.0.0.0/0")]
    own = [
        address
        for interface in (*routed, found["default_interface"])
        for name, address, _network in _networks(found)
        if name == interface and address.version == family and address in machine.networks
    ]
    named = [one.address for one in machine.named if one.address in own]
    return machine._replace(default=next(iter([*named, *own]), machine.default))


def _machine(host: str, request: Request, vip: Address | None) -> Machine:
    found, variables = request.found.get(host), request.variables.get(host, {})
    virtual = {vip, *map(as_address, forwarded_addresses(found))}
    return Machine(
        networks={address: network for name, address, network in _networks(found) if not (address in virtual or address.is_loopback or is_pod_interface(name))},
        default=as_address(_outward(found, vip) or "") if found else None,
        named=_candidates(
            (variables.get("ip"), address_choice.IP), (variables.get("ansible_host"), address_choice.ANSIBLE_HOST), (host, address_choice.NAME)
        ),
    )


def _recorded(name: str, cluster: Cluster | None) -> list[Candidate]:
    nodes = [node for node in cluster["nodes"] if node["name"] == name] if cluster else []
    return _candidates(*((address, address_choice.RECORD) for node in nodes for address in node["addresses"]))


def _kept_address(host: str, request: Request, machine: Machine) -> Choice | None:
    """The address that a host has in the cluster already, whatever the inventory points to; None for a new one."""
    found = request.found.get(host)
    if found and runs_pods(found) and former_addresses.former(found):
        for main in _candidates(*((one, address_choice.JOINED) for one in former_addresses.in_files(found))):
            return Choice(*main) if main.address in machine.networks else address_choice.choose_successor(machine, main.address)
    recorded = _recorded(node_name(host, found, request.cluster), request.cluster)
    if host in request.etcd_hosts:
        listed = [address for member in members_of(request) if member["name"] == host for address in peer_addresses(member)]
        own = _candidates((_etcd_facts(found)["address"], address_choice.JOINED)) if found else _candidates(*((one, address_choice.RECORD) for one in listed))
        return Choice(*own[0]) if own else None
    if found is None:
        return Choice(*recorded[0]) if recorded else None
    # A restore plans the control planes that it replaces as clean machines.
    before = request.restoration.replaced.get(host, found) if request.restoration else found
    is_member = before["state"] in MEMBER_STATES
    joined = _candidates((found.get("node_ip"), address_choice.JOINED)) if is_member else []
    # Without --node-ip, the Node has the address of the default route even where the API server and etcd have another.
    if joined and joined[0].address in machine.networks and not found["kubelet"].get("has_node_ip", True):
        return Choice(*joined[0])
    known = [one for one in (*recorded, *joined) if one.address in machine.networks]
    known.sort(key=lambda one: machine.default is not None and one.address.version != machine.default.version)
    if known and all(one.address != machine.default for one in known):
        return Choice(*known[0])
    return Choice(machine.default, address_choice.DEFAULT_ROUTE) if known or is_member else None


def _addresses(request: Request, inputs: Mapping[str, HostInputs], vip: Address | None, family: int) -> dict[str, Choice]:
    """The address of every host: the one that is set, else the one that it has in the cluster, else the one that is chosen for it."""
    machines = {host: _in_family(_machine(host, request, vip), request.found.get(host), family) for host in request.hosts}
    nodes = dict.fromkeys([*request.groups.control_planes, *request.groups.workers, *request.etcd_hosts])
    given = {host: Choice(as_address(inputs[host].node_address), address_choice.INPUT) for host in machines if inputs[host].node_address}
    kept = {host: given.get(host, choice) for host in nodes for choice in [_kept_address(host, request, machines[host])] if choice}
    members = [choice.address for choice in kept.values() if choice.address]
    on_default_route = all(choice.address == machines[host].default for host, choice in kept.items() if host in request.found)
    chosen = {host: given.get(host) or kept.get(host) or address_choice.choose(machines[host], vip, members, on_default_route) for host in nodes}
    # Where the user sets the nodes' addresses, the proxies' are the user's to set too.
    automatic = {host: choice.address for host, choice in chosen.items() if host in request.found and host not in given}
    moved = [address for host, address in automatic.items() if address and address != machines[host].default]
    chosen |= {host: given.get(host) or address_choice.choose_for_proxy(machines[host], moved) for host in machines if host not in nodes}
    for host in [host for host, choice in chosen.items() if choice.address is None]:
        unverified = [*_recorded(host, request.cluster), *(one for one in machines[host].named if one.source != address_choice.IP)]
        chosen[host] = Choice(*unverified[0]) if unverified else Choice(None, "")
    return chosen


def _without_taint(inputs: HostInputs) -> HostInputs:
    """kubeadm leaves its taint out where it is given a list of taints, even an empty one."""
    config = inputs.kubeadm_node_config
    return replace(inputs, kubeadm_node_config={**config, "nodeRegistration": {**config.get("nodeRegistration", {}), "taints": []}})


def resolve_hosts(request: Request, inputs: Mapping[str, HostInputs], vip: Address | None, family: int = 4) -> list[Host]:
    """The hosts of the cluster with their names and addresses, in the inventory's order; `vip` is on one of them, and no host's own."""
    hosts = []
    addresses = _addresses(request, inputs, vip, family)
    recorded = {node["name"]: node["addresses"] for node in request.cluster["nodes"]} if request.cluster else {}
    for host in request.hosts:
        found, choice = request.found.get(host), addresses[host]
        control_plane, worker = host in request.groups.control_planes, host in request.groups.workers
        also_worker = control_plane and worker and "taints" not in inputs[host].kubeadm_node_config.get("nodeRegistration", {})
        name = node_name(host, found, request.cluster)
        known = [*recorded.get(name, ()), str(request.variables.get(host, {}).get("ansible_host"))]
        hosts.append(
            Host(
                host=host,
                control_plane=control_plane,
                node=control_plane or worker,
                in_run=host in request.run,
                inputs=_without_taint(inputs[host]) if also_worker else inputs[host],
                found=found,
                name=name,
                address=choice.address,
                address_source=choice.source,
                other_addresses=choice.others,
                address_is_ambiguous=choice.ambiguous,
                also_worker=also_worker,
                etcd_only=host in request.etcd_hosts and not (control_plane or worker),
                known_addresses=tuple(filter(None, map(as_address, known))),
            )
        )
    return hosts


def peer_addresses(member: Member) -> list[str]:
    """The addresses at which the other members of etcd reach one."""
    return [host for url in member["peer_urls"] for host in [urlsplit(url).hostname] if host]


def is_place_of(member: Member, host: Host) -> bool:
    """Tell whether a member of etcd has the name or the address of a host."""
    return member["name"] == host.name or str(host.address) in peer_addresses(member)


def was_removed(host: Host, request: Request) -> bool:
    """Tell whether a control plane or etcd host does not answer, and the cluster has neither a Node nor an etcd member of its name or address."""
    living, members = request.cluster, members_of(request)
    if host.found or not (living and living["reachable"] and host.address and (host.control_plane or (host.etcd_only and members))):
        return False
    has_node = any(node["name"] == host.name or str(host.address) in node["addresses"] for node in living["nodes"])
    return not has_node and not any(is_place_of(member, host) for member in members)


def unused(request: Request, hosts: Sequence[Host], copies: Mapping[str, str]) -> set[str]:
    """The hosts that a rolling procedure neither works on nor asks for anything: they have left the cluster, or have not joined it yet."""
    if not (request.procedure.walks and request.cluster):
        return set()
    clean = {host.host for host in hosts if (host.node or host.etcd_only) and host.state == "clean" and not host.in_service}
    return clean | {host.host for host in hosts if not host.in_run and (host.host in copies or was_removed(host, request))}


def may_serve(host: Host) -> bool:
    """Tell whether a host is a control plane that belongs to a cluster, as far as is known."""
    return host.control_plane and host.state in (None, "control_plane")


def grouped(hosts: Iterable[Host], key: Callable[[Host], Key]) -> dict[Key, list[str]]:
    """The names of hosts that have something in common."""
    groups: dict[Key, list[str]] = {}
    for host in hosts:
        groups.setdefault(key(host), []).append(host.host)
    return groups


def _stranger(name: str, cluster: Cluster, members: Sequence[Member]) -> Host | None:
    """A node that the cluster alone knows, by its name; a member of etcd that never started has none but its address."""
    node = next((node for node in cluster["nodes"] if node["name"] == name), None)
    peers = {member["name"] or address: address for member in members for address in peer_addresses(member)[:1]}
    if node is None and name not in peers:
        return None
    etcd_only = node is None and not cluster["etcd_members"]
    return Host(
        host=name,
        control_plane=not etcd_only and (name in peers or bool(node and node["control_plane"])),
        node=not etcd_only,
        etcd_only=etcd_only,
        in_run=False,
        inputs=HostInputs(),
        found=None,
        name=name,
        address=as_address((node["addresses"] if node else [peers[name]])[0]),
        address_source=address_choice.RECORD,
    )


def _as_last_known(host: Host, cluster: Cluster | None) -> Host:
    """A machine that a killed removal has cleaned no longer has the name of its Node, which has its address and is still out of service."""
    nodes = cluster["nodes"] if cluster and host.found and not host.found["node_name"] else []
    return next((replace(host, name=node["name"]) for node in nodes if MAINTENANCE in node["annotations"] and str(host.address) in node["addresses"]), host)


def leaving_hosts(request: Request, hosts: Sequence[Host]) -> list[Host]:
    """The nodes that are to leave the cluster, by their names in the inventory or in the cluster, each as what it is there."""
    cluster = request.cluster
    serving = {node["name"] for node in cluster["nodes"] if node["control_plane"]} | {one["name"] for one in cluster["etcd_members"]} if cluster else set()
    known = [host for host in (_as_last_known(host, cluster) for host in hosts) if host.host in request.removed or host.name in request.removed]
    named = {name for host in known for name in (host.host, host.name)}
    strangers = [_stranger(name, cluster, members_of(request)) for name in request.removed if cluster and name not in named]
    return [
        *(replace(host, control_plane=host.control_plane or host.state == "control_plane" or host.name in serving) for host in known),
        *(stranger for stranger in strangers if stranger),
    ]


def runs_controller(host: Host, run: Run) -> bool:
    """Whether a run is a process of this host, or of a container on it. A node that is a container on the controller has its boot ID too."""
    condition = host.found["condition"] if host.found else None
    return bool(condition and run.boot and condition.get("boot_id") == run.boot and condition["pid_namespace"] in (ROOT_PID_NAMESPACE, run.namespace))
