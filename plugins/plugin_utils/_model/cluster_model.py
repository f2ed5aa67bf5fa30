# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The cluster as it is: its hosts with their addresses, what they were found to be, and what each has to do next."""

from __future__ import annotations

import ipaddress
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import datetime, timezone
from functools import cached_property
from pathlib import Path
from typing import Any, Literal, NotRequired, TypedDict, TypeVar, cast
from urllib.parse import urlsplit

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.address_choice import Candidate, Choice, Machine
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.cluster_endpoint import ENDPOINT_TYPES, EndpointType, Groups
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import (
    Address,
    ClusterInputs,
    HostInputs,
    Inputs,
    Network,
    Problem,
    as_address,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd_topology import ETCD_TOPOLOGIES, EtcdTopology
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import GIVEN_TO_ROLES, MEANT
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model import address_choice
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures import upgrade
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render import calico_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._sources import cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedure_run import Run, Verdict, this_run
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import REMOVE_NODE, RESTORE, SITE, UPGRADE, YES, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restoration import Restoration, Snapshot, restored_from, revision_bump, taken_out
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.visits import Order, walking_order
from ansible_collections.quorum.kubeadm.plugins.module_utils._cluster.cluster_state import MAINTENANCE, Cluster, ProcedureLease
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.encryption_at_rest import EncryptionAtRest
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.etcd import Member
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.kubelet_serving import KubeletServing
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine import Interface, Route, System
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.machine_condition import Condition
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_certificates import Certificate, has_expired
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MEMBER_STATES, UNFINISHED_STATES, Membership, State
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import On, Port
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.restored_node import FoundSnapshot
from ansible_collections.quorum.kubeadm.plugins.module_utils._etcd.scheduled_snapshots import ScheduledSnapshots
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.upgrade_facts import UpgradeFacts

Step = Literal["none", "init", "join", "rejoin", "register"]
Key = TypeVar("Key")
# The check of kubeadm's preflight that wants an empty directory for etcd's data.
ETCD_PREFLIGHT = "DirAvailable--var-lib-etcd"
# Other distributions of Kubernetes, by the process that listens there: what each is called, and what takes it off a machine.
OTHER_KUBERNETES = {
    "k3s-server": ("k3s", "k3s-uninstall.sh"),
    "k3s-agent": ("k3s", "k3s-agent-uninstall.sh"),
    "rke2": ("RKE2", "rke2-uninstall.sh"),
    "kubelite": ("MicroK8s", "snap remove --purge microk8s"),
    "k0s": ("k0s", "k0s stop && k0s reset"),
}


class Listener(TypedDict):
    """A TCP port that is listened on; nothing of the process is known where the kernel itself listens."""

    port: int
    address: str
    process: str | None


class Containerd(TypedDict):
    """containerd on a host: what is installed, and what the distribution has."""

    version: str | None
    package: str | None
    docker: NotRequired[str | None]
    candidate: str | None


class Kubelet(TypedDict):
    """The kubelet on a host."""

    version: str | None


class Resolved(TypedDict):
    """What the endpoint's name means on a host."""

    addresses: list[str]
    hosts_file: list[str]
    stale_copies: list[str]


class Node(Membership):
    """What module node_info tells of a host, as far as the plan needs it."""

    unfinished: bool
    system: System
    hostname: str
    kernel: str
    memory_mb: int
    interfaces: list[Interface]
    routes: list[Route]
    condition: Condition
    taken_by: str | None
    clock_ahead: tuple[float, float]
    """By how many seconds the host's clock is ahead of the controller's, at least and at most."""
    default_address: str | None
    default_interface: str | None
    node_ip: NotRequired[str | None]
    network_driver: str | None
    busy: list[str]
    listening: list[Listener]
    containerd: Containerd
    kubelet: Kubelet
    certificates: list[Certificate]
    kubelet_elsewhere: list[str]
    kubelet_serving: KubeletServing
    outdated_components: list[str]
    encryption: EncryptionAtRest
    images: dict[str, str]
    own_proxies: list[str]
    api_ready: bool
    api_problem: str | None
    firewall: list[str]
    package_proxy: bool
    packages_interrupted: bool
    reboot_required: bool
    absent_sysctls: NotRequired[list[str]]
    absent_files: NotRequired[list[str]]
    resolved: Resolved | None
    snapshots: ScheduledSnapshots
    snapshot: FoundSnapshot | None
    etcd_revision: int | None
    restoring: bool
    upgrade: UpgradeFacts | None


@dataclass(frozen=True)
class Request:
    """Everything a plan is made of."""

    groups: Groups
    run: frozenset[str]
    """The hosts that this run is for."""
    variables: Mapping[str, Mapping[str, Any]]
    """The variables of each host of the cluster; only `cluster_*`, `ansible_host`, `ansible_port`, `ip` and those in `unread` are read."""
    found: Mapping[str, Node]
    """What the hosts that could be reached were found to be."""
    silent: Mapping[str, str] = field(default_factory=dict)
    """What was said of the others, by OpenSSH, sudo or Ansible, where they were asked."""
    unread: Mapping[str, str] = field(default_factory=dict)
    """Further variables that stand for an input in their user's mind, each with the input's name."""
    online: bool = False
    """Whether URLs may be asked for what they lead to."""
    cluster: Cluster | None = None
    """What a control plane told of the living cluster."""
    procedure: Procedure = SITE
    said: frozenset[str] = frozenset()
    """The names of the variables that were said with `-e`."""
    now: datetime = field(default_factory=lambda: datetime.now(timezone.utc))
    words: Mapping[str, Any] = field(default_factory=dict)
    """The procedure's own words that were said, with their values."""
    own_run: Run = field(default_factory=this_run)
    lease_verdict: Verdict = "unknown"
    """Whether the run that holds the Lease of the procedures lives, where one does."""
    vault: bool = False
    """Whether the run was given a vault password."""
    restoration: Restoration | None = None
    """With procedure `restore`, until the first control plane runs with the snapshot; `cluster` is then the one that the snapshot was taken of."""

    @property
    def hosts(self) -> list[str]:
        """All hosts of the cluster, each once."""
        return list(dict.fromkeys([*self.groups.control_planes, *self.groups.workers, *self.groups.proxies]))

    @property
    def removed(self) -> list[str]:
        """The nodes that are to leave the cluster, as the user says them: a list, or a text with commas."""
        said = self.words.get("remove") if self.procedure is REMOVE_NODE else None
        names = said if isinstance(said, (list, tuple)) else re.split(r"[,\s]+", str(said or ""))
        return list(dict.fromkeys(str(name) for name in names if name))


def is_restored(cluster: Cluster | None) -> bool:
    """Whether the cluster that lives is one that `restore` has brought back, and only its further nodes are left to join."""
    return cluster is not None and cluster["lease"] is not None and cluster["lease"]["procedure"] == RESTORE.name


def restoring(request: Request, snapshot: Snapshot | None, problem: Problem | None = None) -> Request:
    """Look at the hosts as they will be when the control planes have been taken out, and at the cluster that the snapshot was taken of.

    A cluster that a killed run has restored, and that serves, is not replaced again: it is looked at as it is.
    """
    control_planes = {host: request.found[host] for host in request.groups.control_planes if host in request.found}
    there = {host: node for host, node in control_planes.items() if node["state"] != "clean"}
    # A procedure that was at work when the snapshot was taken is not any more; one that works on the cluster now is not to be disturbed.
    lease = request.cluster["lease"] if request.cluster and request.lease_verdict == "alive" else None
    # By its own account it may still be initialising: under a name that the snapshot does not have, its Node has no label until kubeadm has set it.
    serves: dict[str, Node] = {host: {**node, "state": "control_plane"} for host, node in there.items() if node["restoring"] and node["api_ready"]}
    # Others write to it since its API server is ready, which is before the Lease can say so. Until then nobody joins, and etcd has a single member.
    if serves and request.cluster and request.cluster["reachable"] and len(request.cluster["etcd_members"]) < 2:
        return replace(request, found={**request.found, **serves}, cluster={**request.cluster, "lease": lease})
    return replace(
        request,
        found={**request.found, **{host: cast(Node, taken_out(node)) for host, node in there.items()}},
        # etcd begins with a new member.
        cluster={**snapshot["cluster"], "lease": lease, "etcd_members": []} if snapshot and snapshot["cluster"] else None,
        restoration=Restoration(
            snapshot=snapshot,
            problem=problem,
            replaced=there,
            serving=tuple(host for host, node in there.items() if node["api_ready"] and not node["restoring"]),
            # What lives tells by its Lease whether its restore has come to its end.
            restored={} if snapshot is None or (request.cluster and request.cluster["reachable"]) else restored_from(snapshot, there),
            bump=revision_bump(snapshot, there, request.now) if snapshot else 0,
        ),
    )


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

    @property
    def state(self) -> State | None:
        return self.found["state"] if self.found else None

    @property
    def ca_hash(self) -> str | None:
        return self.found["ca_hash"] if self.found else None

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
        return _networks(self.found)

    @property
    def interface(self) -> str:
        """The interface that carries the host's address; empty when it is not known."""
        return next((name for name, address, _network in self.networks() if address == self.address), "")

    @property
    def network(self) -> Network | None:
        return next((network for _name, address, network in self.networks() if address == self.address), None)

    def second_address(self, version: int, vip: Address | None) -> Address | None:
        """The address of another family on the same interface, for a dual-stack cluster; not the virtual one, which comes and goes."""
        own = (address for name, address, _network in self.networks() if name == self.interface)
        return next((address for address in own if address.version == version and address != vip), None)


def _node_name(host: str, found: Node | None, cluster: Cluster | None) -> str:
    """A member keeps its name; an inventory that names hosts by their addresses leaves the host's own name, which the cluster knows of one that is silent."""
    if found and found["node_name"]:
        return found["node_name"]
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


def _machine(host: str, request: Request, vip: Address | None) -> Machine:
    found, variables = request.found.get(host), request.variables.get(host, {})
    return Machine(
        networks={address: network for name, address, network in _networks(found) if address != vip and not (address.is_loopback or is_pod_interface(name))},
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
    recorded = _recorded(_node_name(host, found, request.cluster), request.cluster)
    if found is None:
        return Choice(*recorded[0]) if recorded else None
    # A restore plans the control planes that it replaces as clean machines.
    before = request.restoration.replaced.get(host, found) if request.restoration else found
    is_member = before["state"] in MEMBER_STATES
    joined = _candidates((found.get("node_ip"), address_choice.JOINED)) if is_member else []
    known = [one for one in (*recorded, *joined) if one.address in machine.networks]
    if known and all(one.address != machine.default for one in known):
        return Choice(*known[0])
    return Choice(machine.default, address_choice.DEFAULT_ROUTE) if known or is_member else None


def _addresses(request: Request, inputs: Mapping[str, HostInputs], vip: Address | None) -> dict[str, Choice]:
    """The address of every host: the one that is set, else the one that it has in the cluster, else the one that is chosen for it."""
    machines = {host: _machine(host, request, vip) for host in request.hosts}
    nodes = dict.fromkeys([*request.groups.control_planes, *request.groups.workers])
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


def resolve_hosts(request: Request, inputs: Mapping[str, HostInputs], vip: Address | None) -> list[Host]:
    """The hosts of the cluster with their names and addresses, in the inventory's order; `vip` is on one of them, and no host's own."""
    hosts = []
    addresses = _addresses(request, inputs, vip)
    for host in request.hosts:
        found, choice = request.found.get(host), addresses[host]
        control_plane, worker = host in request.groups.control_planes, host in request.groups.workers
        also_worker = control_plane and worker and "taints" not in inputs[host].kubeadm_node_config.get("nodeRegistration", {})
        hosts.append(
            Host(
                host=host,
                control_plane=control_plane,
                node=control_plane or worker,
                in_run=host in request.run,
                inputs=_without_taint(inputs[host]) if also_worker else inputs[host],
                found=found,
                name=_node_name(host, found, request.cluster),
                address=choice.address,
                address_source=choice.source,
                other_addresses=choice.others,
                address_is_ambiguous=choice.ambiguous,
                also_worker=also_worker,
            )
        )
    return hosts


@dataclass(frozen=True)
class Course:
    """Who is first, and what each host has to do."""

    primary: str
    initialise: bool
    serving: bool
    """Whether a control plane answers that can let others join."""
    ca_hash: str | None
    """The cluster that there is."""
    steps: dict[str, Step]
    reset: list[str]

    @property
    def joining(self) -> list[str]:
        """The hosts that join, or join anew, in the inventory's order."""
        return [host for host, step in self.steps.items() if step in ("join", "rejoin")]

    @property
    def registering(self) -> list[str]:
        """The hosts that belong to the cluster, and on which something is left to do for that."""
        return [host for host, step in self.steps.items() if step == "register"]


def what_is_lost(host: Host, cluster: Cluster | None) -> str:
    """What a living cluster has lost of a host that belongs to it; nothing where it has all.

    Somebody has deleted the Node. The machine goes on, and its kubelet registers only when it starts (registerWithAPIServer in pkg/kubelet).
    """
    if cluster is None or not cluster["reachable"] or host.state not in MEMBER_STATES:
        return ""
    node = next((node for node in cluster["nodes"] if node["name"] == host.name), None)
    if node is None:
        return "the cluster has lost its Node"
    return "its Node is not marked as a control plane" if host.state == "control_plane" and not node["control_plane"] else ""


def what_is_left(host: Host, cluster: Cluster | None, restored: bool = False) -> str:
    """What is left to do on a host that belongs to the cluster, and why; nothing where all is done."""
    if restored and host.state in MEMBER_STATES:
        return "kept with its pods; registered again if it joined after the snapshot"
    lost = what_is_lost(host, cluster)
    if lost:
        return f"registered again: {lost}"
    # Whoever looks at it while its API server does not answer would take it for half of a join, and have it join anew.
    done = host.state in MEMBER_STATES and host.found is not None and host.found["unfinished"]
    return "complete: its kubeadm had done its work when it was killed" if done else ""


def _step(host: Host, initialises: bool, left: str) -> Step:
    if not host.in_run or host.state is None:
        return "none"
    if host.state in MEMBER_STATES:
        return "register" if left else "none"
    if initialises:
        return "init"
    return "rejoin" if host.state in UNFINISHED_STATES else "join"


def set_course(hosts: Sequence[Host], procedure: Procedure, cluster: Cluster | None = None, snapshot: Snapshot | None = None) -> Course:
    """The primary is a control plane that serves already; only when there is none anywhere, the first one, which then initialises.

    Takes at least one control plane. Where there is a snapshot to begin with, the control plane that has it initialises.
    """
    control_planes = [host for host in hosts if host.control_plane]
    if snapshot:
        control_planes.sort(key=lambda host: (host.host != snapshot["host"], not host.in_run))
    members = [host for host in control_planes if host.state == "control_plane"]
    serving = [host for host in members if host.found and host.found["api_ready"]]
    primary = (serving or members or control_planes)[0]
    steps: dict[str, Step] = {
        host.host: _step(host, not members and host is primary, what_is_left(host, cluster, snapshot is not None)) if procedure.gives_steps else "none"
        for host in hosts
        if host.node
    }
    return Course(
        primary=primary.host,
        initialise=not members,
        serving=bool(serving),
        ca_hash=(serving or members)[0].ca_hash if members else snapshot["ca_hash"] if snapshot else None,
        steps=steps,
        reset=[host.host for host in hosts if host.state in UNFINISHED_STATES and steps.get(host.host, "none") != "none"],
    )


class ProxyTimings(TypedDict):
    """How soon HAProxy notices that an API server is gone; milliseconds, and a count."""

    check_interval: int
    check_timeout: int
    dead_interval: int
    dead_timeout: int
    dead_fall: int
    connect_timeout: int


@dataclass(frozen=True)
class Situation:
    """What the user wants and what there is, side by side: what the checks look at and the plan is made from."""

    request: Request
    inputs: ClusterInputs
    refused_inputs: frozenset[str]
    hosts: dict[str, Host]
    course: Course
    leaving: list[Host] = field(default_factory=list)
    """The nodes that this run takes out of the cluster. All else is about the cluster without them, also the groups of the request."""
    inventory: Groups = Groups((), (), ())
    """The groups with them."""

    @cached_property
    def unread(self) -> dict[str, str]:
        """The variables that are taken for inputs and are none, each with the input that is meant, where that is not set.

        What another tool calls its own is no concern of a cluster that is there.
        """
        request = self.request
        given = {name for values in request.variables.values() for name, value in values.items() if value is not None}
        # What is said with -e is meant for this run, whatever the inventory has.
        said = {name: meant for name, meant in request.unread.items() if name in request.said}
        return {
            **{name: meant for name, meant in said.items() if meant not in request.said and name not in GIVEN_TO_ROLES},
            **{
                name: meant
                for name, meant in request.unread.items()
                if name not in said and meant not in given and (self.course.initialise or name not in MEANT)
            },
        }

    @property
    def endpoint_type(self) -> EndpointType:
        return ENDPOINT_TYPES[self.inputs.endpoint_type]

    @property
    def etcd(self) -> EtcdTopology:
        return ETCD_TOPOLOGIES["stacked"]

    @property
    def active_router(self) -> str | None:
        """The host that has the endpoint's address, where it floats."""
        vip = self.endpoint_address if self.endpoint_type.floating else None
        return next((host.host for host in [*self.proxies, *self.leaving] if any(address == vip for _name, address, _network in host.networks())), None)

    @property
    def etcd_leader(self) -> str | None:
        """The host whose member leads etcd, where that is known."""
        members = self.request.cluster["etcd_members"] if self.request.cluster else []
        leaders = [member["name"] for member in members if member["leader"]]
        return next((host.host for host in [*self.etcd_members, *self.leaving] if host.name in leaders), None)

    @property
    def lease(self) -> ProcedureLease | None:
        """The Lease of the procedures, where one is at work or was cut short."""
        return self.request.cluster["lease"] if self.request.cluster else None

    def said(self, word: str) -> bool:
        """Whether a word was switched on."""
        return self.request.words.get(word) in YES

    @property
    def left_in_maintenance(self) -> list[str]:
        """The hosts of this run that an earlier one entered and did not leave."""
        nodes = self.request.cluster["nodes"] if self.request.cluster else []
        marked = [node["name"] for node in nodes if MAINTENANCE in node["annotations"]]
        return [host.host for host in self.nodes if host.in_run and host.name in marked]

    @property
    def left_behind(self) -> list[Host]:
        """The nodes that are not Ready and that --limit excludes, in a procedure that visits nodes."""
        nodes = self.request.cluster["nodes"] if self.request.cluster and self.request.procedure.walks else []
        down = [node["name"] for node in nodes if not node["ready"]]
        return [host for host in self.nodes if not host.in_run and host.name in down]

    @property
    def etcd_members(self) -> list[Host]:
        """The hosts on which a member of etcd runs, or will."""
        return [self.hosts[name] for name in self.etcd.members(self.request.groups)]

    @property
    def endpoint_port(self) -> int:
        return self.endpoint_type.port if self.inputs.endpoint_port is None else self.inputs.endpoint_port

    @property
    def endpoint_host_port(self) -> str:
        return f"{self.inputs.endpoint_name}:{self.endpoint_port}"

    @property
    def proxies_have_etcd(self) -> bool:
        """Whether every API server has a proxy of its own beside it, which can ask the etcd there and tell the others."""
        beside = {proxy.host for proxy in self.proxies} == {host.host for host in self.control_planes}
        return self.endpoint_type.floating and self.etcd.beside_api_servers and beside

    def ports(self, host: Host) -> list[Port]:
        """The ports that a host must have for itself, as the inputs say them, with the address that each listens on; `*`: all of them."""
        proxy = host in self.proxies
        has: dict[On, bool] = {
            "node": host.node,
            "control_plane": host.control_plane,
            "etcd_member": host in self.etcd_members,
            "proxy": proxy,
            "proxied": host.control_plane and bool(self.proxies),
        }
        given: dict[int, dict[str, Any]] = {
            ports.ENDPOINT: {"number": self.endpoint_port, "address": self.endpoint_type.proxy_address},
            ports.STATISTICS: {"address": host.inputs.statistics_address or "own"},
        }
        needed = (port._replace(**given.get(port.number, {})) for port in ports.PORTS if has[port.on])
        return [port._replace(address=str(host.address)) if port.address == "own" else port for port in needed]

    @property
    def proxy_timings(self) -> ProxyTimings:
        inputs = self.inputs
        check_interval = self.endpoint_type.check_interval if inputs.proxy_check_interval is None else inputs.proxy_check_interval
        return ProxyTimings(
            check_interval=check_interval,
            check_timeout=inputs.proxy_check_timeout,
            dead_interval=max(1000, 3 * check_interval) if inputs.proxy_dead_interval is None else inputs.proxy_dead_interval,
            dead_timeout=inputs.proxy_dead_timeout,
            dead_fall=inputs.proxy_dead_fall,
            connect_timeout=inputs.proxy_connect_timeout,
        )

    @property
    def endpoint_address(self) -> Address | None:
        return as_address(self.inputs.endpoint_address)

    @property
    def balancer_addresses(self) -> list[Address]:
        """Where the load balancer is: as the user says, or as DNS tells hosts whose own /etc/hosts does not say otherwise."""
        if self.endpoint_address is not None:
            return [self.endpoint_address]
        known = [host.found["resolved"] for host in self.nodes if host.found and host.found["resolved"]]
        told = [address for resolved in known if resolved and not resolved["hosts_file"] for address in resolved["addresses"]]
        return [address for address in map(as_address, dict.fromkeys(told)) if address]

    @property
    def nodes(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.node]

    @property
    def control_planes(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.control_plane]

    @property
    def proxies(self) -> list[Host]:
        """The hosts on which our HAProxy serves the endpoint."""
        return [self.hosts[name] for name in self.endpoint_type.proxies(self.request.groups)]

    @property
    def proxies_left_out(self) -> dict[str, bool]:
        """The proxies that this run excludes, each with whether it could take part. Of a worker outside the run, the cluster alone knows that."""
        ready = [node["name"] for node in self.request.cluster["nodes"] if node["ready"]] if self.request.cluster else []
        return {proxy.host: proxy.found is not None or proxy.name in ready for proxy in self.proxies if not proxy.in_run}

    @property
    def subnets(self) -> list[tuple[str, Network]]:
        """The cluster's own networks, each with the input it comes from; not those that were refused."""
        given = (("cluster_pod_subnets", self.inputs.pod_subnets), ("cluster_service_subnets", self.inputs.service_subnets))
        return [(name, ipaddress.ip_network(subnet)) for name, subnets in given if name not in self.refused_inputs for subnet in subnets]

    @property
    def kubernetes_minor(self) -> int:
        return upgrade.minor(self.version)

    @property
    def configured_version(self) -> str | None:
        """The version in kubeadm-config, which the cluster is to have."""
        living = self.request.cluster
        return living["version"] if living is not None and living["reachable"] else None

    @cached_property
    def versions(self) -> list[upgrade.NodeVersions]:
        """What each member of the cluster has, by itself and as the cluster knows it."""
        living = self.request.cluster
        running = {node["name"]: node["version"] for node in living["nodes"]} if living else {}
        return [
            upgrade.NodeVersions(
                host=host.host,
                control_plane=host.control_plane,
                kubelet=host.found["kubelet"]["version"] if host.found else None,
                running=running.get(host.name),
                components={name: image.rpartition(":")[2].removeprefix("v") for name, image in host.found["images"].items()} if host.found else {},
            )
            for host in self.nodes
            if host.state in MEMBER_STATES or (host.found is None and host.name in running)
        ]

    @cached_property
    def upgrade(self) -> upgrade.Upgrade | None:
        """What an upgrade has to do next; None for other procedures."""
        if self.request.procedure is not UPGRADE or self.configured_version is None:
            return None
        order = [*self.order["control_planes"], *self.order["workers"]]
        # A worker that is down does not hold the others at its next version.
        down = [host.host for host in self.left_behind if not host.control_plane]
        walked = sorted((one for one in self.versions if one.host not in down), key=lambda versions: order.index(versions.host))
        return upgrade.next_upgrade(walked, self.configured_version, self.inputs.kubernetes_version, self.inputs.upgrade_path, self.etcd_tag)

    @property
    def etcd_tag(self) -> str | None:
        """The tag of etcd's image that the user has written."""
        etcd = self.inputs.kubeadm_config.get("etcd") or {}
        return (etcd.get("local") or {}).get("imageTag")

    @property
    def order(self) -> Order:
        """The nodes in the order in which a procedure visits them; the dead ones first, since etcd counts them until they are out of it."""
        groups, dead = self.request.groups, [host.host for host in self.leaving if host.found is None]
        control_planes, workers = ([host.host for host in self.leaving if host.control_plane is kind] for kind in (True, False))
        return walking_order(
            [*control_planes, *groups.control_planes],
            [*workers, *groups.workers],
            self.etcd_leader,
            self.active_router,
            dead or self.left_in_maintenance,
        )

    @property
    def upgrade_under_way(self) -> bool:
        """Whether an upgrade has begun, and not every node is done; workers may just be ahead of a snapshot that is restored."""
        return self.configured_version is not None and self.request.restoration is None and upgrade.is_mixed(self.versions, self.configured_version)

    @property
    def version(self) -> str:
        """The version of Kubernetes that this run is about."""
        following = self.upgrade
        return following["version"] if following else self.inputs.kubernetes_version

    def left_to_upgrade(self, host: Host) -> bool:
        """Whether a member's programs are left alone, because an upgrade is under way and this is another procedure.

        Beside a control plane that is restored, no kubelet may be newer.
        """
        if self.request.restoration and host.found:
            return host.state in MEMBER_STATES and upgrade.older(host.found["kubelet"]["version"], self.version)
        return host.state in MEMBER_STATES and self.upgrade is None and self.upgrade_under_way

    def version_of(self, host: Host) -> str:
        """The version of Kubernetes that a node is to have after this run."""
        if self.left_to_upgrade(host):
            return (host.found["kubelet"]["version"] if host.found else None) or self.version
        if self.configured_version is None or self.upgrade is not None or not self.upgrade_under_way:
            return self.version
        return upgrade.joining_version(host.control_plane, self.versions, self.configured_version)

    def bundle_path(self, version: str) -> str:
        """Where the bundle of a version is."""
        return self.inputs.bundle_path.replace("{version}", version)

    @property
    def containerd_source(self) -> str:
        follows = "bundle" if self.inputs.install_source == "bundle" else "repository"
        return self.inputs.containerd_source or follows

    @cached_property
    def containerd_version(self) -> str | None:
        """The version of containerd that nodes are to have; None where any will do that is there."""
        if self.containerd_source != "bundle":
            return self.inputs.containerd_version or None
        return cluster_bundle.containerd_version(self.bundle_path(self.version)) if self.inputs.bundle_path else None

    def keeps_containerd(self, host: Host) -> bool:
        """Whether a node's containerd stays as it is: replacing it wants the node out of service, which only an upgrade does."""
        return host.state in MEMBER_STATES and self.request.procedure is not UPGRADE

    @property
    def containerd_todo(self) -> list[str]:
        """The nodes of this run that an upgrade gives another containerd."""
        wanted = self.containerd_version if self.request.procedure is UPGRADE else None
        return [host.host for host in self.nodes if wanted and host.in_run and host.found and host.found["containerd"]["version"] not in (None, wanted)]

    @cached_property
    def calico_release(self) -> str:
        """The release of that manifest; empty where a path or a URL does not tell."""
        manifest = self.calico_manifest
        if not manifest:
            return self.inputs.calico_version
        if os.path.isfile(manifest):
            return calico_manifest.node_release(Path(manifest).read_text(encoding="utf-8", errors="replace"))
        named = re.search(r"/v([0-9]+\.[0-9]+\.[0-9]+)/", manifest)
        return named[1] if named else ""

    @property
    def keeps_swap(self) -> bool:
        return any(node.inputs.swap == "keep" for node in self.nodes)

    @property
    def uses_bundle(self) -> bool:
        return "bundle" in (self.inputs.install_source, self.containerd_source)

    @property
    def calico_manifest(self) -> str:
        """Calico's manifest: the user's, else the bundle's; empty is upstream's of the release."""
        bundled = os.path.join(self.bundle_path(self.version), "manifests", "calico.yaml")
        return self.inputs.calico_manifest or (bundled if self.uses_bundle and os.path.isfile(bundled) else "")

    @property
    def calico_installed(self) -> bool:
        """Whether the cluster has the release of Calico that is described; of a manifest of the user's own, whether it has any."""
        there = calico_manifest.node_release(self.request.cluster["addons"].get("calico-node", "")) if self.request.cluster else ""
        return bool(there) and (bool(self.calico_manifest) or there == self.inputs.calico_version)

    def joining_as(self, control_plane: bool) -> list[str]:
        """The hosts that join as control planes, or those that join as workers."""
        return [host for host in self.course.joining if self.hosts[host].control_plane is control_plane]

    @property
    def replacing(self) -> list[Host]:
        """Machines that have to join by a name that the cluster knows already, that of a dead machine, or will know: of a join that was cut short.

        The kubelet of such a join goes on by itself, so the cluster may hear of its node later than this look at it.
        """
        known = {node["name"] for node in self.request.cluster["nodes"]} if self.request.cluster else set()
        # Of a cluster that is restored, the first control plane forgets the others itself.
        joining = [host for host in map(self.hosts.__getitem__, self.course.joining) if not (host.control_plane and self.request.restoration)]
        return [host for host in joining if host.name in known or host.state == "half_joined"]

    @property
    def replaced(self) -> list[Host]:
        """New machines in the place of members that etcd still knows, and whose member no longer answers."""
        members = self.request.cluster["etcd_members"] if self.request.cluster else []
        dead = [member for member in members if not member["healthy"]]
        return [host for host in self.etcd_members if self.course.steps.get(host.host) == "join" and any(is_place_of(member, host) for member in dead)]

    @property
    def outside_etcd(self) -> list[Host]:
        """Control planes of this run of which etcd has no member: the cluster was restored, or the member was removed, while they were away."""
        members = self.request.cluster["etcd_members"] if self.request.cluster else []
        # None are known where etcd did not answer.
        there = [host for host in self.control_planes if host.in_run and host.state == "control_plane"] if members else []
        return [host for host in there if not any(is_place_of(member, host) for member in members)]

    def is_taken_back(self, host: Host) -> bool:
        """Whether a restore first takes a machine back: it is planned as a new one, and has its pod network and its data still."""
        return self.request.restoration is not None and host.host in self.request.restoration.replaced

    def carrier(self, proxy: Host) -> tuple[str, Address, Network] | None:
        """The interface of a proxy that can carry the endpoint's address, its own address there and the network."""
        vip, wanted = self.endpoint_address, proxy.inputs.vrrp_interface
        candidates = [
            (name, address, network)
            for name, address, network in proxy.networks()
            if vip is not None and vip in network and address != vip and wanted in ("", name)
        ]
        return next((candidate for candidate in candidates if candidate[1] == proxy.address), candidates[0] if candidates else None)


def peer_addresses(member: Member) -> list[str]:
    """The addresses at which the other members of etcd reach one."""
    return [host for url in member["peer_urls"] for host in [urlsplit(url).hostname] if host]


def is_place_of(member: Member, host: Host) -> bool:
    """Tell whether a member of etcd has the name or the address of a host."""
    return member["name"] == host.name or str(host.address) in peer_addresses(member)


def _stranger(name: str, cluster: Cluster) -> Host | None:
    """A node that the cluster alone knows, by its name; a member of etcd that never started has none but its address."""
    node = next((node for node in cluster["nodes"] if node["name"] == name), None)
    peers = {member["name"] or address: address for member in cluster["etcd_members"] for address in peer_addresses(member)[:1]}
    if node is None and name not in peers:
        return None
    return Host(
        host=name,
        control_plane=name in peers or bool(node and node["control_plane"]),
        node=True,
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


def _leaving(request: Request, hosts: Sequence[Host]) -> list[Host]:
    """The nodes that are to leave the cluster, by their names in the inventory or in the cluster, each as what it is there."""
    cluster = request.cluster
    serving = {node["name"] for node in cluster["nodes"] if node["control_plane"]} | {one["name"] for one in cluster["etcd_members"]} if cluster else set()
    known = [host for host in (_as_last_known(host, cluster) for host in hosts) if host.host in request.removed or host.name in request.removed]
    named = {name for host in known for name in (host.host, host.name)}
    strangers = [_stranger(name, cluster) for name in request.removed if cluster and name not in named]
    return [
        *(replace(host, control_plane=host.control_plane or host.state == "control_plane" or host.name in serving) for host in known),
        *(stranger for stranger in strangers if stranger),
    ]


def may_serve(host: Host) -> bool:
    """Tell whether a host is a control plane that belongs to a cluster, as far as is known."""
    return host.control_plane and host.state in (None, "control_plane")


def look(request: Request, inputs: Inputs) -> Situation:
    """Bring together what is wanted and what there is; takes at least one control plane."""
    floating = ENDPOINT_TYPES[inputs.cluster.endpoint_type].floating
    hosts = resolve_hosts(request, inputs.hosts, as_address(inputs.cluster.endpoint_address) if floating else None)
    # From here on, a host of both groups is a control plane only.
    inventory = request.groups._replace(workers=[host for host in request.groups.workers if host not in request.groups.control_planes])
    request = replace(request, groups=inventory)
    leaving = _leaving(request, hosts)
    gone = {host.host for host in leaving}
    if request.procedure.walks and request.cluster:
        # Who has left the cluster, or has not joined it yet, is neither worked on nor asked for anything.
        gone |= {host.host for host in hosts if host.node and host.state == "clean"}
    staying = [host for host in hosts if host.host not in gone]
    # Without a control plane that belongs to it, there is no cluster to be planned. The checks say so.
    if any(map(may_serve, staying)):
        hosts = staying
        request = replace(request, groups=Groups(*([host for host in group if host not in gone] for group in inventory)))
    return Situation(
        request=request,
        inputs=inputs.cluster,
        refused_inputs=inputs.refused,
        hosts={host.host: host for host in hosts},
        course=set_course(hosts, request.procedure, request.cluster, request.restoration.snapshot if request.restoration else None),
        leaving=leaving,
        inventory=inventory,
    )


def grouped(hosts: Iterable[Host], key: Callable[[Host], Key]) -> dict[Key, list[str]]:
    """The names of hosts that have something in common."""
    groups: dict[Key, list[str]] = {}
    for host in hosts:
        groups.setdefault(key(host), []).append(host.host)
    return groups
