# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Frozen: module_utils.cluster_plan of release 0.1.0, for third-party code. The collection uses plugin_utils, which Ansible sends to no node.
"""The plan of a run: what every role is given, made from the user's inputs and from what the hosts were found to be."""

from __future__ import annotations

import os
from collections.abc import Iterable, Sequence
from typing import Any, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_checks import problems_of, warnings_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_endpoint import View
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_inputs import Problem, read_inputs
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.cluster_model import (
    API_SERVER_PORT,
    ETCD_HEALTH_PORT,
    MONITOR_PORT,
    STATISTICS_PORT,
    Host,
    ProxyTimings,
    Request,
    Situation,
    Step,
    look,
)
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.controller_0_1.failover import priorities
from ansible_collections.quorum.kubeadm.plugins.module_utils._compat.release_0_1.node_state import url_host

PROXY_STATE_FILE = "/run/quorum-kubeadm/proxy"

# PauseVersion in cmd/kubeadm/app/constants/constants.go of k8s.io/kubernetes v1.35.4, v1.36.3 and v1.37.2, by minor.
PAUSE_TAGS = {35: "3.10.1", 36: "3.10.2", 37: "3.10.2"}


class Endpoint(TypedDict):
    """Where the cluster is reached."""

    type: str
    name: str
    address: str
    port: int
    host_port: str
    balanced: bool
    vrrp: bool


class Balancer(TypedDict):
    """How a balancer that is not ours is tested; `skip` where there is none."""

    test: str
    wait: int
    listen: bool
    needs_hairpin: bool
    subject: str
    addresses: list[str]
    backends: list[HostsEntry]


class PlannedNode(TypedDict):
    """A node, and what it has to do."""

    name: str
    address: str
    addresses: list[str]
    interface: str
    control_plane: bool
    step: Step
    reset: bool
    endpoint_address: str
    endpoint_address_joined: str
    hosts_entries: list[HostsEntry]
    swap: str
    kernel_modules: list[str]
    sysctls: dict[str, Any]


class HostsEntry(TypedDict):
    """A node by its name."""

    name: str
    address: str


class Proxy(TypedDict):
    """A host on which HAProxy serves the endpoint, and keepalived where it has a virtual address."""

    address: str
    listen_address: str
    interface: str
    peers: list[str]
    priority: int
    owns_first: bool
    vip_prefix: str
    statistics_address: str
    etcd_address: str


class Backend(TypedDict):
    """An API server behind the proxies."""

    name: str
    address: str
    port: int


class Vrrp(TypedDict):
    """What all proxies agree on."""

    router_id: int
    advert_interval: int
    state_file: str


class ProxyPorts(TypedDict):
    """Where HAProxies are asked how they are, and each for the etcd beside it."""

    monitor: int
    etcd: int


class Statistics(TypedDict):
    """HAProxy's statistics page; its password is not part of the plan."""

    port: int
    user: str


class Kubernetes(TypedDict):
    """Which Kubernetes, and where from."""

    version: str
    minor: str
    source: str
    repository_url: str
    repository_key_url: str
    image_repository: str
    bundle_path: str


class ContainerRuntime(TypedDict):
    """Which containerd, and where from."""

    source: str
    version: str
    repository_url: str
    repository_key_url: str
    bundle_path: str
    sandbox_image: str
    systemd_cgroup: bool
    restrict_oom_score_adj: bool


class Kubeadm(TypedDict):
    """What kubeadm is told about the cluster."""

    endpoint: str
    kubernetes_version: str
    cluster_name: str
    dns_domain: str
    pod_subnets: list[str]
    service_subnets: list[str]
    cert_sans: list[str]
    image_repository: str
    etcd_extra_args: list[dict[str, str]]
    kubelet_config: dict[str, Any]
    kube_proxy_config: dict[str, Any]
    ignore_preflight_errors: list[str]
    fetch_kubeconfig_to: str
    fetch_kubeconfig_server: str


class Calico(TypedDict):
    """How Calico is set up; an empty manifest is upstream's of the version."""

    version: str
    manifest: str
    encapsulation: str
    backend: str
    image_registry: str


class PodNetwork(TypedDict):
    """Who carries the pods' packets."""

    kind: str
    pod_subnets: list[str]
    manifests: list[str]
    workloads: list[dict[str, str]]
    calico: Calico


class Plan(TypedDict):
    """Everything that a run is told; see RETURN of the module cluster_plan."""

    endpoint: Endpoint
    balancer: Balancer
    primary: str
    initialise: bool
    ca_certificate: str
    stale_members: list[HostsEntry]
    stale_nodes: list[HostsEntry]
    reset: list[str]
    joining: list[str]
    joining_control_planes: list[str]
    joining_workers: list[str]
    awaited: list[str]
    nodes: dict[str, PlannedNode]
    proxies: dict[str, Proxy]
    failover_budget: float
    proxy_maxconn: int
    proxy_ports: ProxyPorts
    proxy_timings: ProxyTimings
    backends: list[Backend]
    vrrp: Vrrp
    statistics: Statistics
    kubernetes: Kubernetes
    containerd: ContainerRuntime
    kubeadm: Kubeadm
    pod_network: PodNetwork
    warnings: list[str]
    summary: list[str]


class Refused(ValueError):
    """The plan cannot be made; `problems` are all the reasons."""

    def __init__(self, problems: Sequence[Problem]) -> None:
        self.problems = problems
        super().__init__("\n".join(["This cluster cannot be set up as it is described; nothing on any host was changed.", *(f"- {text}" for text in problems)]))


def router_id(address: int) -> int:
    """A VRRP router id out of the endpoint's address: two addresses less than 255 apart never share one."""
    return address % 255 + 1


def _addresses(host: Host, situation: Situation) -> list[str]:
    """One address of each family that the pods have, the host's own first."""
    families = [network.version for name, network in situation.subnets if name == "cluster_pod_subnets"]
    vip = situation.endpoint_address
    second = [host.second_address(version, vip) for version in families if host.address and version != host.address.version]
    return [str(address) for address in (host.address, *second) if address]


def _node(host: Host, situation: Situation) -> PlannedNode:
    primary = situation.hosts[situation.course.primary]
    serves = host is primary or host.state == "control_plane"
    view = View(situation.inputs.endpoint_address, str(host.address or ""), str(primary.address), serves, host.control_plane)
    return PlannedNode(
        name=host.name,
        address=str(host.address or ""),
        addresses=_addresses(host, situation),
        interface=host.interface,
        control_plane=host.control_plane,
        step=situation.course.steps[host.host],
        reset=host.host in situation.course.reset,
        endpoint_address=situation.endpoint_type.resolves_to(view),
        endpoint_address_joined=situation.endpoint_type.resolves_to(view._replace(serves=host.control_plane)),
        # Its own and the control planes' names: so a new worker is nothing that another node has to learn of.
        hosts_entries=[
            HostsEntry(name=other.name, address=str(other.address)) for other in situation.nodes if other.address and (other.control_plane or other is host)
        ],
        swap=host.inputs.swap,
        kernel_modules=host.inputs.kernel_modules,
        sysctls=_sysctls(host, situation),
    )


def _balancer(situation: Situation) -> Balancer:
    course = situation.course
    # What an interrupted `init` left behind listens where the test would.
    ready = not course.initialise or all(host.state == "clean" for host in situation.control_planes)
    backends = [host for host in situation.control_planes if course.initialise or (host.found and host.found["api_ready"])]
    return Balancer(
        test=situation.inputs.balancer_test if situation.endpoint_type.balanced and ready else "skip",
        wait=situation.inputs.balancer_wait,
        listen=course.initialise,
        needs_hairpin=situation.endpoint_type.needs_hairpin,
        subject=f"{'cluster_endpoint_address' if situation.inputs.endpoint_address else 'cluster_endpoint_name'} and cluster_endpoint_port",
        addresses=[str(address) for address in situation.balancer_addresses],
        backends=[HostsEntry(name=host.name, address=str(host.address)) for host in backends],
    )


def _proxies(situation: Situation) -> dict[str, Proxy]:
    carriers = {proxy.host: situation.vrrp(proxy) for proxy in situation.proxies}
    # A proxy that this run does not reach is still a peer of the others.
    addresses = {proxy.host: str(carrier[1] if carrier else proxy.address) for proxy in situation.proxies for carrier in [carriers[proxy.host]]}
    ranked = zip(situation.proxies, priorities(len(situation.proxies)))
    proxies: dict[str, Proxy] = {}
    for position, (proxy, priority) in enumerate(ranked):
        carrier = carriers[proxy.host]
        proxies[proxy.host] = Proxy(
            address=addresses[proxy.host],
            listen_address=_listen_address(situation),
            interface=carrier[0] if carrier else "",
            peers=[address for host, address in addresses.items() if host != proxy.host],
            priority=priority,
            owns_first=position == 0,
            vip_prefix=f"{situation.endpoint_address}/{carrier[2].prefixlen}" if carrier else "",
            statistics_address=proxy.inputs.statistics_address or str(proxy.address),
            etcd_address=str(proxy.address) if situation.proxies_have_etcd else "",
        )
    return proxies


def _listen_address(situation: Situation) -> str:
    """HAProxy's `*` means IPv4 alone; `::` takes both."""
    ipv6 = situation.endpoint_address is not None and situation.endpoint_address.version == 6
    return "::" if ipv6 and situation.endpoint_type.proxy_address == "*" else situation.endpoint_type.proxy_address


def _sysctls(host: Host, situation: Situation) -> dict[str, Any]:
    # FileContent--proc-sys-net-ipv6-conf-default-forwarding of kubeadm's preflight; `all` sets `default` too.
    forwarding = {"net.ipv6.conf.all.forwarding": 1} if any(network.version == 6 for _name, network in situation.subnets) else {}
    return {**forwarding, **host.inputs.sysctls}


def _etcd_extra_args(situation: Situation) -> list[dict[str, str]]:
    timeout = situation.inputs.etcd_election_timeout
    return [] if timeout is None else [{"name": "election-timeout", "value": str(timeout)}]


def _kubelet_config(situation: Situation) -> dict[str, Any]:
    swap = {"failSwapOn": False} if situation.keeps_swap else {}
    return {"cgroupDriver": situation.inputs.cgroup_driver, **swap, **situation.inputs.kubelet_config}


def _pod_network(situation: Situation) -> PodNetwork:
    inputs = situation.inputs
    bundled = os.path.join(os.path.expanduser(inputs.bundle_path), "manifests", "calico.yaml")
    return PodNetwork(
        kind=inputs.pod_network,
        pod_subnets=inputs.pod_subnets,
        manifests=[os.path.expanduser(source) for source in inputs.pod_network_manifests],
        workloads=inputs.pod_network_workloads,
        calico=Calico(
            version=inputs.calico_version,
            manifest=os.path.expanduser(inputs.calico_manifest) or (bundled if situation.uses_bundle and os.path.isfile(bundled) else ""),
            encapsulation=inputs.calico_encapsulation,
            backend=inputs.calico_backend,
            image_registry=inputs.calico_image_registry,
        ),
    )


def _listed(hosts: Iterable[str]) -> str:
    return ", ".join(hosts)


def _summary(situation: Situation, plan_nodes: dict[str, PlannedNode]) -> list[str]:
    course = situation.course
    joining = {
        kind: [host for host, node in plan_nodes.items() if node["step"] in ("join", "rejoin") and node["control_plane"] is kind] for kind in (True, False)
    }
    address = f" ({situation.inputs.endpoint_address})" if situation.inputs.endpoint_address else ""
    does = "initialises the cluster" if course.initialise else "serves the cluster and lets others join"
    lines = [
        f"{course.primary} {does}, Kubernetes {situation.inputs.kubernetes_version}",
        f"The endpoint is {situation.inputs.endpoint_name}{address}, port {situation.endpoint_port}: {situation.endpoint_type.meaning}",
    ]
    if situation.proxies:
        lines.append(f"HAProxy serves it on {_listed(proxy.host for proxy in situation.proxies)}")
    new = [host.name for host in situation.replacing if host.host not in course.reset]
    if new:
        lines.append(f"New machines take the place of dead nodes: {_listed(new)}")
    if course.reset:
        lines.append(f"Unfinished work is cleaned first on {_listed(course.reset)}")
    if joining[True]:
        lines.append(f"Joining as control planes: {_listed(joining[True])}")
    if joining[False]:
        lines.append(f"Joining as workers: {_listed(joining[False])}")
    if not course.initialise and not any(joining.values()):
        lines.append("No host has to join")
    return lines


def make_plan(request: Request) -> Plan:
    """Make the plan, or raise Refused with everything that is wrong."""
    read = read_inputs(request.variables)
    if not request.groups.control_planes:
        empty = Problem("control_planes", "there is no control plane in the inventory", "put an odd number of hosts into this group, best three")
        raise Refused([empty, *read.problems])
    situation = look(request, read)
    problems = [*read.problems, *problems_of(situation)]
    if problems:
        raise Refused(problems)

    inputs, course = situation.inputs, situation.course
    primary = situation.hosts[course.primary]
    nodes = {node.host: _node(node, situation) for node in situation.nodes}
    joining = [host for host, node in nodes.items() if node["step"] in ("join", "rejoin")]
    host_port = f"{inputs.endpoint_name}:{situation.endpoint_port}"
    bundle_path = os.path.expanduser(inputs.bundle_path) if situation.uses_bundle else ""
    return Plan(
        endpoint=Endpoint(
            type=inputs.endpoint_type,
            name=inputs.endpoint_name,
            address=inputs.endpoint_address,
            port=situation.endpoint_port,
            host_port=host_port,
            balanced=situation.endpoint_type.balanced,
            vrrp=situation.endpoint_type.vrrp,
        ),
        balancer=_balancer(situation),
        primary=course.primary,
        initialise=course.initialise,
        ca_certificate="" if course.initialise else primary.found["ca_certificate"] or "" if primary.found else "",
        stale_members=[HostsEntry(name=host.name, address=str(host.address)) for host in situation.replaced],
        stale_nodes=[HostsEntry(name=host.name, address=str(host.address)) for host in situation.replacing],
        reset=course.reset,
        joining=joining,
        joining_control_planes=[host for host in joining if nodes[host]["control_plane"]],
        joining_workers=[host for host in joining if not nodes[host]["control_plane"]],
        awaited=[host.name for host in situation.nodes if host.in_run],
        nodes=nodes,
        proxies=_proxies(situation),
        failover_budget=inputs.failover_budget,
        proxy_maxconn=inputs.proxy_maxconn,
        proxy_ports=ProxyPorts(monitor=MONITOR_PORT, etcd=ETCD_HEALTH_PORT),
        proxy_timings=situation.proxy_timings,
        backends=[Backend(name=host.name, address=str(host.address), port=API_SERVER_PORT) for host in situation.control_planes],
        vrrp=Vrrp(
            router_id=router_id(int(situation.endpoint_address or 0)) if inputs.vrrp_router_id is None else inputs.vrrp_router_id,
            advert_interval=inputs.vrrp_advert_interval,
            state_file=PROXY_STATE_FILE if situation.endpoint_type.vrrp else "",
        ),
        statistics=Statistics(port=STATISTICS_PORT, user=inputs.statistics_user),
        kubernetes=Kubernetes(
            version=inputs.kubernetes_version,
            minor=f"1.{situation.kubernetes_minor}",
            source=inputs.install_source,
            repository_url=inputs.repository_url,
            repository_key_url=inputs.repository_key_url,
            image_repository=inputs.image_repository,
            bundle_path=bundle_path,
        ),
        containerd=ContainerRuntime(
            source=situation.containerd_source,
            version=inputs.containerd_version,
            repository_url=inputs.containerd_repository_url,
            repository_key_url=inputs.containerd_repository_key_url,
            bundle_path=bundle_path,
            sandbox_image=f"{inputs.image_repository}/pause:{PAUSE_TAGS[situation.kubernetes_minor]}",
            systemd_cgroup=inputs.cgroup_driver == "systemd",
            restrict_oom_score_adj=inputs.restrict_oom_score_adj,
        ),
        kubeadm=Kubeadm(
            endpoint=host_port,
            kubernetes_version=inputs.kubernetes_version,
            cluster_name=inputs.name,
            dns_domain=inputs.dns_domain,
            pod_subnets=inputs.pod_subnets,
            service_subnets=inputs.service_subnets,
            cert_sans=list(dict.fromkeys(san for san in (inputs.endpoint_name, inputs.endpoint_address, *inputs.extra_sans) if san)),
            image_repository=inputs.image_repository,
            etcd_extra_args=_etcd_extra_args(situation),
            kubelet_config=_kubelet_config(situation),
            kube_proxy_config=inputs.kube_proxy_config,
            ignore_preflight_errors=list(dict.fromkeys([*inputs.ignore_preflight_errors, *(["Swap"] if situation.keeps_swap else [])])),
            fetch_kubeconfig_to=os.path.expanduser(inputs.fetch_kubeconfig_to),
            fetch_kubeconfig_server="" if situation.endpoint_type.from_outside else f"{url_host(str(primary.address))}:{API_SERVER_PORT}",
        ),
        pod_network=_pod_network(situation),
        warnings=warnings_of(situation),
        summary=_summary(situation, nodes),
    )
