# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps machines from becoming nodes: one small check each, of those that are to initialise or join.

What kubeadm's preflight refuses has the name of its check there, and is a warning where `cluster_ignore_preflight_errors` has that name.
"""

from __future__ import annotations

import ipaddress
import itertools
import re
from collections import Counter
from collections.abc import Callable, Iterator
from statistics import median_low
from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.hosts_file import is_loopback_name
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import CNI_CONFIGURATION, Space
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.pod_interfaces import is_pod_interface
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ETCD_DATA, MANIFESTS, MEMBER_STATES, STATIC_PODS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed, verb
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, of_each
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import contains
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import host_needs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.node_files import NamedFile, named_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import OTHER_KUBERNETES, Host, grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import ETCD_PREFLIGHT, Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.machine import APART
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade

# ControlPlaneNumCPU and ControlPlaneMem (MiB) in cmd/kubeadm/app/constants/constants.go.
PROCESSORS, MEMORY_MB = 2, 1700
# KernelSpec in validators/types_unix.go of k8s.io/system-validators v1.12.1, of which kubeadm only warns.
OLDEST_KERNEL = (5, 4)
# Of a worker kubeadm asks for no memory; with less than that, system, kubelet and pod network leave next to nothing for pods.
WORKER_MEMORY_MB = 900
# DefaultEvictionHard in pkg/kubelet/eviction/defaults_linux.go: with less than this part free, the kubelet takes no pods.
KEPT_FREE = {"/var/lib/containerd": ("imagefs.available", "15%"), "/var/lib/kubelet": ("nodefs.available", "10%")}
# Seconds. etcd warns from one on.
NOTABLY_APART = 2


class Finding(NamedTuple):
    """What is wrong with one machine, and what to do."""

    wrong: str
    write: str
    preflight: str = ""
    """The check of kubeadm's preflight that would find the same."""


# What one machine has by itself.


def _size(_situation: Situation, host: Host, found: Node) -> Iterator[Finding]:
    processors, memory = found["condition"]["processors"], found["memory_mb"]
    if host.control_plane and processors < PROCESSORS:
        yield Finding(f"has {processors} processor, and kubeadm requires {PROCESSORS} of a control plane", "add a CPU to the machine", "NumCPU")
    if host.control_plane and memory < MEMORY_MB:
        yield Finding(f"has {memory} MiB of memory, and kubeadm requires {MEMORY_MB} of a control plane", "add memory to the machine", "Mem")
    reserved = [host.inputs.kubelet_config.get(name, {}) for name in ("systemReserved", "kubeReserved")]
    evicting = _threshold(host, "memory.available", memory)
    for resource, unit, there, kept_free in (("memory", " MiB of memory", memory, evicting), ("cpu", " processors", processors, 0)):
        kept = sum(_amount(part.get(resource, "0")) for part in reserved) / (2**20 if resource == "memory" else 1) + kept_free
        if kept >= there:
            wrong = f"has {there}{unit}, of which cluster_kubelet_config reserves {kept:g}: nothing is left for pods"
            yield Finding(wrong, f"lower systemReserved and kubeReserved{', or evictionHard' if kept_free else ''}")


def _processors(_situation: Situation, host: Host, found: Node) -> Iterator[Finding]:
    """Processors that are to be kept for the system, and that a machine does not have (getReservedCPUs in cmd/kubelet/app/server.go)."""
    reserved, there = host.inputs.kubelet_config.get("reservedSystemCPUs", ""), found["condition"]["processors"]
    if reserved and max(map(int, re.findall("[0-9]+", reserved))) >= there:
        wrong = f"has the processors 0 to {there - 1}, and cluster_kubelet_config reserves {reserved}, so the kubelet cannot start"
        yield Finding(wrong, "correct reservedSystemCPUs")


def _amount(text: str) -> float:
    """An amount as Kubernetes writes it."""
    number, unit = re.fullmatch("([0-9.]+(?:[eE][-+]?[0-9]+)?)(.*)", text).groups()  # type: ignore[union-attr]  # the input was checked
    small = {"m": 1e-3, "u": 1e-6, "n": 1e-9}
    return float(number) * (small.get(unit) or (1024 if unit.endswith("i") else 1000) ** " KMGTPE".index(unit[:1].upper() or " "))


def _system(_situation: Situation, host: Host, found: Node) -> Iterator[Finding]:
    condition = found["condition"]
    if not condition["systemd"]:
        yield Finding("does not run systemd, which is required for containerd and the kubelet", "use a system that boots with systemd")
    if not condition["cgroup_v2"] and host.inputs.kubelet_config.get("failCgroupV1") is not False:
        yield Finding(
            "uses cgroup v1, on which the kubelet does not start",
            "boot it with systemd.unified_cgroup_hierarchy=1; or write failCgroupV1: false into cluster_kubelet_config, and SystemVerification into "
            "cluster_ignore_preflight_errors",
        )
    if condition["barred"] and not host.inputs.kubelet_config.get("featureGates", {}).get("KubeletInUserNamespace"):
        wrong = f"is a container that may not use {listed(condition['barred'])}, so the kubelet cannot start"
        yield Finding(wrong, "grant that permission, or use a virtual machine")
    if condition["read_only"]:
        yield Finding(f"{listed(condition['read_only'])} cannot be written", "see `findmnt --target` and `lsattr -d` of it there")
    if condition["few_inodes"] and not host.inputs.kubelet_config.get("evictionHard"):
        yield Finding(
            f"{listed(condition['few_inodes'])} {verb(condition['few_inodes'], 'has', 'have')} almost no inodes left, so the kubelet would run no pods",
            "delete files: see `df -i` there",
        )
    if condition["hosts_file_problem"]:
        yield Finding(f"/etc/hosts {condition['hosts_file_problem']}", "make it a file there")


def disks(host: Host) -> list[list[Space]]:
    """The places on a host that matter to a node, those on one disk together."""
    by_device: dict[int, list[Space]] = {}
    for place in host.found["condition"]["space"] if host.found else ():
        by_device.setdefault(place["device"], []).append(place)
    return list(by_device.values())


def _threshold(host: Host, signal: str, size_mb: int, default: str = "0%") -> int:
    """What the kubelet wants to stay free of a resource, MiB."""
    # One threshold that is set puts all others at nothing (mergeDefaultEvictionSettings).
    thresholds = host.inputs.kubelet_config.get("evictionHard")
    text = str(thresholds.get(signal, "0%") if isinstance(thresholds, dict) else default)
    return int(size_mb * float(text[:-1]) / 100 if text.endswith("%") else _amount(text) / 2**20)


def kept_free_mb(host: Host, place: Space) -> int:
    """What the kubelet wants to stay free in a place, MiB."""
    signal, default = KEPT_FREE.get(place["path"], ("", "0%"))
    return _threshold(host, signal, place["size_mb"], default)


def _space(_situation: Situation, host: Host, found: Node) -> Iterator[Finding]:
    # A machine that has the programs has most of what a node takes.
    takes = 0 if found["kubelet"]["version"] else 1
    for disk in disks(host):
        needed = takes * sum(upgrade.room_mb(place["path"], host.control_plane, 0) for place in disk)
        kept_free = max(kept_free_mb(host, place) for place in disk)
        if disk[0]["free_mb"] < needed + kept_free:
            yield Finding(
                f"{listed(place['path'] for place in disk)} {verb([place['path'] for place in disk], 'has', 'have')} {disk[0]['free_mb']} MB left; "
                f"a node takes {needed} MB" + (f", and runs no pods with less than {kept_free} MB free" if kept_free else ""),
                "make room there" + (", or lower evictionHard in cluster_kubelet_config" if kept_free else ""),
            )


def _leftovers(situation: Situation, host: Host, found: Node) -> Iterator[Finding]:
    """What earlier clusters have left on a machine that has nothing of kubeadm."""
    if host.state != "clean" or host.etcd["dedicated"]:
        return
    if host.other_kubernetes:
        name, write = OTHER_KUBERNETES[host.other_kubernetes]
        yield Finding(f"runs {name}, which is another Kubernetes distribution", f"if it is not needed, run `{write}` there")
        return
    left = found["condition"]["leftovers"]
    pods = [subnet for name, subnet in situation.subnets if name == "cluster_pod_subnets"]
    of_pods = {name for name, address, _network in host.networks() if any(address in subnet for subnet in pods)}
    # The kernel makes tunl0 by itself, and others use it too.
    interfaces = [name for name in (one["name"] for one in found["interfaces"]) if is_pod_interface(name) and (name in of_pods or not name.startswith("tunl"))]
    if interfaces:
        delete = "; ".join(f"ip link delete {name}" for name in interfaces)
        yield Finding(f"has the interface {listed(interfaces)} of an earlier pod network", f"run `{delete}` there, or reboot it")
    if any(listener["process"] == "kubelet" for listener in found["listening"]):
        yield Finding("runs a kubelet that does not belong to a kubeadm cluster", "run `systemctl disable --now kubelet` there, or stop what has started it")
    row = POD_NETWORKS.get(situation.inputs.pod_network)
    if row and (earlier := [name for name in left["cni"] if name < row.configuration]):
        yield Finding(
            f"/{CNI_CONFIGURATION} has {listed(earlier)}, which containerd would use instead of {row.title}'s", "remove the files of the earlier pod network"
        )
    if host in situation.etcd_members and not host.etcd_is_empty:
        yield Finding(
            f"/{ETCD_DATA} is not empty: it has {listed(left['etcd'][:3])}",
            f"if the data of that earlier etcd is not needed, run `rm -r /{ETCD_DATA}/*` there",
            ETCD_PREFLIGHT,
        )
    for name in left["static_pods"]:
        if name.removesuffix(".yaml") in STATIC_PODS:
            yield Finding(f"has /{MANIFESTS}/{name} of an earlier cluster", "run `kubeadm reset` there", f"FileAvailable--etc-kubernetes-manifests-{name}")


FINDERS: tuple[Callable[[Situation, Host, Node], Iterator[Finding]], ...] = (_size, _processors, _system, _space, _leftovers)


def _newcomers(situation: Situation) -> list[tuple[Host, Node]]:
    """Those that initialise or join; whoever only registers again is a node already, and so is a control plane that is restored where it was."""
    steps = {**situation.course.steps, **{host.host: "join" for host in dedicated.joining(situation) if not host.in_service}}
    return [
        (host, host.found)
        for host in situation.with_kubelet
        if host.found and steps.get(host.host, "none") not in ("none", "register") and not situation.is_taken_back(host)
    ]


def _is_ignored(finding: Finding, situation: Situation, host: Host) -> bool:
    """Whether the user has told kubeadm to make a warning of it."""
    registration = host.inputs.kubeadm_node_config.get("nodeRegistration") or {}
    names = [*situation.inputs.ignore_preflight_errors, *(registration.get("ignorePreflightErrors") or [])]
    return bool(finding.preflight) and not {finding.preflight.lower(), "all"}.isdisjoint(str(name).lower() for name in names)


def _found(situation: Situation, ignored: bool) -> Iterator[Problem]:
    """What is found on machines by themselves, one problem for all that have it; those that the user ignores, or the others."""
    alike: dict[Finding, list[str]] = {}
    for find in FINDERS:
        for host, found in _newcomers(situation):
            for finding in find(situation, host, found):
                if _is_ignored(finding, situation, host) is ignored:
                    alike.setdefault(finding, []).append(host.host)
    for finding, hosts in alike.items():
        yield of_each(hosts, finding.wrong, finding.write)


def check_machines(situation: Situation) -> Iterator[Problem]:
    yield from _found(situation, ignored=False)


# What shows when machines are compared with each other, or with the inputs.


def clocks(situation: Situation) -> Iterator[tuple[str, float]]:
    """By how many seconds, at the least, a host's clock is ahead of that of most; what may be due to the time that reading it took, is nothing."""
    read = {host.host: host.found["clock_ahead"] for host in situation.with_kubelet if host.found}
    # The median clock is known only within bounds too, which are far apart if most hosts were slow.
    lower, upper = map(median_low, zip(*read.values())) if read else (0, 0)
    for host, (least, most) in read.items():
        yield host, max(0.0, least - upper) or min(0.0, most - lower)


def apart(seconds: float) -> str:
    return f"its clock is {abs(seconds):.0f} s {'ahead of' if seconds > 0 else 'behind'} the others"


def check_clocks(situation: Situation) -> Iterator[Problem]:
    for host, ahead in clocks(situation) if _newcomers(situation) else ():
        if abs(ahead) > APART:
            yield Problem(host, apart(ahead), "synchronise it with chrony or systemd-timesyncd: see `timedatectl` there")


def check_own_names(situation: Situation) -> Iterator[Problem]:
    """Names that lead to the machine that asks, and to no other."""
    name = situation.inputs.endpoint_name
    if is_loopback_name(name) and not situation.endpoint_is_owners:
        yield Problem("cluster_endpoint_name", f"{name} is a loopback name", "write another one, such as api.example.org")
    for host in situation.nodes:
        if is_loopback_name(host.name):
            write = "use the machine's host name in the inventory, and ansible_connection: local for it if Ansible runs there"
            yield Problem(host.host, f"{host.name} is a loopback name, and cannot be the name of a node", write)
    owners = [host.host for host in situation.nodes if host.found and host.name != name and name in host.found["condition"]["names"]]
    if owners and not situation.endpoint_is_owners:
        yield Problem("cluster_endpoint_name", f"{name} is a host name of {listed(owners)}", "write a name that no host has")


def check_routes(situation: Situation) -> Iterator[Problem]:
    """Routes that would take packets away from pods and Services."""
    addresses = {str(address) for host in situation.hosts.values() for _name, address, _network in host.networks()}
    living = situation.request.cluster
    nodes = addresses.union(*(node["addresses"] for node in living["nodes"])) if living else addresses
    for host, found in _newcomers(situation):
        own = {network for _name, _address, network in host.networks()}
        for (name, subnet), route in itertools.product(situation.subnets, found["routes"]):
            network = ipaddress.ip_network(route["network"])
            # `kubeadm reset` leaves the routes of a pod network without tunnels, and the next one makes them anew.
            if name == "cluster_pod_subnets" and route["gateway"] in nodes:
                continue
            # Where there is no default route, one for all Services is what they need.
            if network not in own and contains(subnet, network) and (network != subnet or name == "cluster_pod_subnets"):
                wrong = f"{subnet} contains {network}, to which {host.host} has a route by {route['interface']}"
                yield Problem(name, wrong, "write a network that nothing else uses")


def check_way_to_services(situation: Situation) -> Iterator[Problem]:
    """A packet needs a route before kube-proxy gives it another target. With IPVS, a host has the addresses of all Services itself."""
    services = next((subnet for name, subnet in situation.subnets if name == "cluster_service_subnets"), None)
    if services is None or situation.inputs.kube_proxy_config.get("mode") == "ipvs":
        return
    without: dict[str, list[str]] = {}
    for host, found in _newcomers(situation):
        has_default = found["default_address"] is not None and ipaddress.ip_address(found["default_address"]).version == services.version
        # Of an address of another family, check_families says that.
        counts = host.node and (host.address is None or host.address.version == services.version)
        if counts and not has_default and not any(contains(ipaddress.ip_network(route["network"]), services) for route in found["routes"]):
            without.setdefault(host.interface or "INTERFACE", []).append(host.host)
    for interface, hosts in without.items():
        yield Problem(
            listed(hosts),
            f"{verb(hosts, 'has', 'have')} no {'IPv6 ' if services.version == 6 else ''}default route, and none to the Services' network {services}",
            f"add a default route, or run `ip route add {services} dev {interface}` there and make that route permanent",
        )


def check_same_network(situation: Situation) -> Iterator[Problem]:
    """A default route through another network than that of the others, such as that of a management network, gives a node an address there."""
    chosen = {host.host: host.network for host in situation.nodes if host.found and host.network and not host.inputs.node_address}
    common, count = Counter(chosen.values()).most_common(1)[0] if chosen else (None, 0)
    for host, _found in _newcomers(situation) if count > 1 else ():
        there = next((address for _name, address, network in host.networks() if network == common and address not in situation.virtual_ips.values()), None)
        if host.host in chosen and host.network != common and there:
            yield Problem(
                f"cluster_node_address of {host.host}",
                f"is not set, and {host.address_source} is {host.address}, while the other nodes are in {common}",
                f"write {there}, or {host.address} if that is intended",
            )


def _copies(situation: Situation) -> Iterator[str]:
    """Machines that were copied with what has to be unique: kubeadm's guide, "Verify the MAC address and product_uuid are unique for every node"."""
    new = [host.host for host, _found in _newcomers(situation)]
    ids = [(host.host, host.found["condition"]) for host in situation.nodes if host.found]
    for what, write, read in (
        (
            "/etc/machine-id",
            "Run `rm /etc/machine-id && systemd-machine-id-setup` on all but one, and reboot them",
            [(host, one["machine_id"]) for host, one in ids],
        ),
        ("product_uuid", "Assign unique ones in the hypervisor", [(host, one["product_uuid"]) for host, one in ids]),
    ):
        for value in (value for value, count in Counter(value for _host, value in read if value).items() if count > 1):
            hosts = [host for host, other in read if other == value]
            if not set(new).isdisjoint(hosts):
                yield f"{listed(hosts)} have the same {what}, as cloned machines do: a DHCP server may give them one address. {write}."


def _firewalls(situation: Situation, new: list[Host]) -> Iterator[str]:
    """Firewalls that are left to their owner, of whose ports the module closed_ports tries those of TCP alone."""
    alike: dict[str, list[Host]] = {}
    for host in new:
        running = host.found["condition"]["firewall"] if host.found else ""
        if running and running != situation.inputs.firewall:
            alike.setdefault(running, []).append(host)
    for running, those in alike.items():
        hosts, moves = [host.host for host in those], situation.endpoint_type.mover == "keepalived" and any(situation.is_proxy(host) for host in those)
        if situation.inputs.firewall != "none" and running != "nftables":
            yield f"{listed(hosts)}: {running} runs there, beside the {situation.inputs.firewall} of cluster_firewall. Stop it, or write {running} there."
            continue
        # A table of nftables cannot let in what another one drops.
        write = "Open them in its ruleset" if running == "nftables" else f"Open them there, or write cluster_firewall: {running}"
        yield f"{listed(hosts)}: {running} runs there. Whether it allows the pod network{' and VRRP' if moves else ''} cannot be tested in advance. {write}."


def _packets(situation: Situation, new: list[Host]) -> Iterator[str]:
    """Machines of one network that send packets of different sizes: the larger ones get lost, and whoever sends them waits, as TLS does."""
    sizes = {
        host.host: (host.network, interface.get("mtu"))
        for host in situation.nodes
        for interface in (host.found["interfaces"] if host.found else ())
        if interface["name"] == host.interface and interface.get("mtu")
    }
    for network in dict.fromkeys(network for network, _size in sizes.values()):
        alike = {host: size for host, (there, size) in sizes.items() if there == network}
        usual = max(alike.values(), key=list(alike.values()).count)
        other = [host for host, size in alike.items() if size != usual]
        if other and not {host.host for host in new}.isdisjoint(alike):
            yield (
                f"{listed(other)}: the MTU is {alike[other[0]]}, and {usual} on the others in {network}: large packets will be dropped. "
                "Use the same MTU on all hosts."
            )


def _swapped(situation: Situation, new: list[Host]) -> Iterator[str]:
    """Machines that have the name of another host of the inventory, as after a slip in ansible_host."""
    names = {host.host for host in situation.nodes}
    others = {host.host: host.found["hostname"] for host in new if host.found and host.found["hostname"] in names - {host.host}}
    if others:
        yield f"{listed(others)}: the machine's host name is {listed(others.values())}, which is the name of another inventory host. Is ansible_host right?"


def _kernels(new: list[Host]) -> Iterator[str]:
    """Containers and some virtual servers have another kernel than their system would bring."""
    for kernel, hosts in grouped(new, lambda host: host.found["kernel"] if host.found else "").items():
        version = re.match(r"(\d+)\.(\d+)", kernel)
        if version and (int(version[1]), int(version[2])) < OLDEST_KERNEL:
            yield f"{listed(hosts)}: the kernel {kernel} is older than {'.'.join(map(str, OLDEST_KERNEL))}, the oldest that Kubernetes supports. Update it."


def _nameservers(new: list[Host]) -> Iterator[str]:
    """The cluster's DNS asks those of its machine for other names; at a loopback address it would ask itself, and ends (plugin loop of CoreDNS)."""
    asked = [(host, host.found["condition"]["nameservers"]) for host in new if host.found and not host.inputs.kubelet_config.get("resolvConf")]
    none = [host.host for host, servers in asked if servers == []]
    if none:
        yield (
            f"{listed(none)}: /etc/resolv.conf has no name server, and the cluster's DNS does not start without one. Write one there; if there is none, "
            "any address will do, such as nameserver 192.0.2.53."
        )
    lost = [host.host for host, servers in asked if servers and all(text.startswith("127.") or text == "::1" for text in servers)]
    if lost:
        yield (
            f"{listed(lost)}: /etc/resolv.conf has only a loopback name server, so the cluster's DNS would forward queries to itself. Write a file "
            "with others on each, and its path into cluster_kubelet_config as resolvConf."
        )


def _lacking_members(situation: Situation) -> Iterator[str]:
    """What a new node would get or be refused for, and a member does without."""
    members = [host for host in situation.nodes if host.in_run and host.state in MEMBER_STATES and situation.request.procedure.gives_steps]
    for packages, hosts in grouped(members, lambda host: listed(host_needs.missing_packages(host))).items():
        if packages:
            yield f"{listed(hosts)}: install the package {packages} there. The kubelet and the CNI plugins need it, for example for a pod's hostPort."
    for modules, hosts in grouped(members, lambda host: listed(host_needs.modules_left_out(host))).items():
        if modules:
            yield f"{listed(hosts)}: the kernel has no module {modules}, which kube-proxy or the pod network uses. Install the kernel's other modules."


def warnings_of_machines(situation: Situation) -> Iterator[str]:
    """What is allowed and yet worth knowing of machines that become nodes, and of clocks."""
    new = _newcomers(situation)
    for problem in _found(situation, ignored=True):
        yield f"{problem.subject}: {problem.wrong}; kubeadm is told to ignore it."
    small = [host.host for host, found in new if not host.control_plane and found["memory_mb"] < WORKER_MEMORY_MB]
    if small:
        yield f"{listed(small)}: less than {WORKER_MEMORY_MB} MiB of memory leaves almost nothing for pods."
    for name, ahead in clocks(situation):
        if abs(ahead) > NOTABLY_APART:
            yield f"{name}: {apart(ahead)}. Synchronise it with chrony or systemd-timesyncd; etcd warns above one second."
    ahead_of_us = [found["clock_ahead"] for _host, found in new]
    if ahead_of_us and all(least > APART or most < -APART for least, most in ahead_of_us):
        yield (
            f"The clocks of all new hosts are {abs(ahead_of_us[0][0]):.0f} s away from the controller's. If they are wrong, certificates of "
            "repositories and registries count as expired, or as not yet valid: see `timedatectl` there."
        )
    yield from _copies(situation)
    yield from _lacking_members(situation)
    yield from _firewalls(situation, [host for host, _found in new])
    for found_by in (_packets, _swapped):
        yield from found_by(situation, [host for host, _found in new])
    yield from _kernels([host for host, _found in new])
    yield from _nameservers([host for host, _found in new])
    for host, found in new if situation.inputs.pod_network != "none" else ():
        left = found["condition"]["leftovers"] if host.state == "clean" else None
        row = POD_NETWORKS.get(situation.inputs.pod_network)
        configurations = [name for name in left["cni"] if row is None or name > row.configuration] if left else []
        if configurations:
            yield f"{host.host}: /{CNI_CONFIGURATION} has {listed(configurations)}, which applies to pods that start before the pod network is installed."
        static_pods = [name for name in left["static_pods"] if name.removesuffix(".yaml") not in STATIC_PODS] if left else []
        if static_pods:
            yield f"{host.host}: the kubelet will run {listed(static_pods)} in /{MANIFESTS}."


def check_sysctls(situation: Situation) -> Iterator[Problem]:
    for host in situation.with_kubelet:
        for name in host.found.get("absent_sysctls", ()) if host.found and host.in_run else ():
            yield Problem(host.host, f"its kernel has no parameter {name}, which cluster_sysctls sets", "correct it: they are the files below /proc/sys")


def check_kernel_modules(situation: Situation) -> Iterator[Problem]:
    for host in situation.with_kubelet:
        found = host.found if host.in_run else None
        absent = host_needs.unavailable_modules(situation.inputs, host)
        if found and absent:
            kernel = found["kernel"]
            package = f"kernel-modules-extra-{kernel}" if found["system"]["packages"] == "rpm" else f"linux-modules-extra-{kernel}"
            # Of the default, no name is misspelt.
            known = host_needs.wanted_modules(situation.inputs, HostInputs())
            correct = "" if set(absent) <= set(known) else "correct the name in cluster_kernel_modules; if it is right, "
            without = "take it out of cluster_kernel_modules" if set(absent) <= set(host.inputs.kernel_modules) else "write cluster_kernel_modules: []"
            write = f"{correct}install {package} there, or another kernel; where it is built in, {without}"
            yield Problem(host.host, f"its kernel {kernel} has no module {listed(absent)}", write)


def check_named_files(situation: Situation) -> Iterator[Problem]:
    """What a component needs and a node lacks: of an API server that does not find its policy, kubeadm only says after minutes that it does not answer."""
    inputs, new = situation.inputs, [host for host, _found in _newcomers(situation)]
    written = {file["path"] for file in inputs.files}
    lacking: dict[NamedFile, list[str]] = {}
    for host in situation.nodes if "new settings" in situation.request.procedure.aspects else new:
        absent = set(host.found.get("absent_files", ()) if host.found else ()) - (written if host.control_plane else set())
        for file in named_files(inputs, host.inputs):
            if file.path in absent and (host.control_plane or not file.of_control_planes):
                lacking.setdefault(file, []).append(host.host)
    for file, hosts in lacking.items():
        write = "put it there, or write it into cluster_files" if set(hosts) <= {host.host for host in situation.control_planes} else "put it there"
        yield Problem(file.input_name, f"has {file.place}, and there is no {file.path} on {listed(hosts)}", write)
