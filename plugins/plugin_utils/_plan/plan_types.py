# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of a plan."""

from __future__ import annotations

from typing import Any, NotRequired, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._encryption.encryption_at_rest import Layout
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Patch
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.restoration import PlannedRestore
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.kubelet_certificates import KubeletCertificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption.encryption import PlannedEncryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import Mover
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import Forwarding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.proxy_timings import ProxyTimings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import http_proxy, network_tests
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.firewall_rules import Place, PlannedFirewall
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.protection import Protection
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import Document
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import left_behind
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import Order
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._metrics.metrics import PlannedMetrics
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.leaving import PlannedLeaving
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.course import Step
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import Upgrade


class Endpoint(TypedDict):
    """What follows from the type of the endpoint."""

    port: int
    host_port: str
    balanced: bool
    floating: bool
    mover: Mover
    balancer: NotRequired[dict[str, Any]]
    """`host`, `port` and `wait` of a load balancer that may ask the health reporters; `observed` unless the owner has said that it does."""


class Balancer(TypedDict):
    """How a load balancer that is not ours is tested; `skip` where there is none."""

    test: str
    listen: bool
    needs_hairpin: bool
    subject: str
    addresses: list[str]
    backends: list[HostsEntry]


class PlannedNode(TypedDict):
    """A node, its inputs, and what it has to do."""

    inputs: dict[str, Any]
    name: str
    address: str
    interface: str
    control_plane: bool
    version: str
    bundle_path: str
    sandbox_image: str
    keeps_containerd: bool
    existing_programs: bool
    """Whether someone else has installed its programs, which are used where they are."""
    existing_runtime: str
    """The CRI socket of a runtime that is the owner's; empty for our containerd."""
    left_to_upgrade: bool
    step: Step
    reset: bool
    endpoint_address: str
    endpoint_address_joined: str
    hosts_entries: list[HostsEntry]
    sysctls: dict[str, Any]
    modules_to_load: list[str]
    packages: list[str]
    marks: list[str]
    patches: list[Patch]
    files: list[api_server_files.File]
    encryption: Layout
    init_configuration: Document
    join_configuration: Document
    upgrade_configuration: Document
    runs_etcd: bool
    cluster_configuration: NotRequired[Document]
    """Of a dedicated etcd host alone, in the place of the cluster's."""


class HostsEntry(TypedDict):
    """A node by its name."""

    name: str
    address: str


class Proxy(TypedDict):
    """A host on which HAProxy serves the endpoint, and keepalived where it has a virtual address."""

    address: str
    listen_address: str
    further_binds: list[str]
    interface: str
    peers: list[str]
    priority: int
    owns_first: bool
    statistics_address: str
    etcd_address: str
    bundle_path: str


class PlannedBackend(TypedDict):
    """An API server behind the proxies."""

    name: str
    address: str
    port: int


class Vrrp(TypedDict):
    """What all proxies agree on."""

    router_id: int
    state_file: str


class ProxyPorts(TypedDict):
    """Where HAProxies are asked how they are, each for the etcd beside it, and where their statistics page is."""

    monitor: int
    etcd: int
    statistics: int


class ContainerRuntime(TypedDict):
    """Where containerd comes from, and its configuration as far as it follows from other inputs."""

    source: str
    version: str
    preferred_version: str
    """For a first installation, if the repository has it."""
    systemd_cgroup: bool


class Kubeadm(TypedDict):
    """What kubeadm is told of the cluster; what it is told of a node is with each node."""

    cluster_configuration: Document
    kubelet_configuration: Document
    kube_proxy_configuration: Document


class PlannedVisit(TypedDict):
    """What the role node_maintenance is told of a node: `serving` is a control plane that answers meanwhile, `later` are those visited after it.

    `proxies` are the hosts whose HAProxy sends it no connections meanwhile, `address` is the virtual IP that it hands over.
    `enters`: whether it is in service before, `returns`: whether it is afterwards.
    """

    name: str
    control_plane: bool
    serving: str
    proxies: list[str]
    address: str
    later: list[str]
    enters: bool
    returns: bool
    keeps_address: NotRequired[bool]
    """It does not hand over `address`. Its keepalived is only started afterwards, in case an earlier run has stopped it."""
    keeps_pods: NotRequired[bool]
    """It is not drained, although other nodes are."""
    standbys: NotRequired[list[str]]
    """Only of a proxy that is no node: the other proxies, one of which has to serve meanwhile."""
    forwarders: NotRequired[list[str]]
    """The proxies that forward no ports to it meanwhile."""
    backend: NotRequired[str]
    """The address and port of its API server, if the proxies are someone else's, who has chosen the servers' names."""
    sockets: NotRequired[dict[str, str]]
    """The runtime sockets of such proxies."""
    balancer: NotRequired[dict[str, Any]]
    """The load balancer that it leaves meanwhile, and the host that watches that."""


class JoiningMember(TypedDict):
    """A dedicated etcd host that becomes a voter: the client URLs of its `peers`, and whether a dead member may have its name or address."""

    host: str
    peers: list[str]
    replaces: bool


class PlannedEtcd(TypedDict):
    """Where etcd runs, and what a dedicated one needs; see README.md."""

    stacked: bool
    ours: bool
    joining: list[JoiningMember]
    serving: dict[str, str]
    authority: str
    needing_authority: list[str]


class PlannedLease(TypedDict):
    """By which name this run holds the Lease of the procedures; whether an earlier run has left it, and which, where that did not say itself that it failed.

    Something of that one may still be at work on the hosts that are waited for.
    """

    run: str
    left: bool
    takes_over: str
    waits_for: list[str]


class Replacement(TypedDict):
    """Whether a Deployment of one replica gets its new pod before the old one is evicted, and whether that may yield to a plain eviction."""

    first: bool
    fall_back: bool


class Retention(TypedDict):
    """How many backups are kept; see README.md."""

    archives: int
    snapshots: int
    uploads: int
    upload_days: int


class Charts(TypedDict):
    """What the plan knows of Helm releases. The user's own may contain secrets."""

    managed: bool
    daemon_set: str
    bundle: str
    pod_network: dict[str, Any] | None


class Plan(TypedDict):
    """The inputs as they were read, and what follows from them and from what was found; see README.md."""

    inputs: dict[str, Any]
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
    registering: list[str]
    unnamed: list[str]
    ways: dict[str, list[str]]
    marked: list[str]
    present: list[str]
    awaited: list[str]
    order: Order
    visits: dict[str, PlannedVisit]
    leaving: dict[str, PlannedLeaving]
    left_behind: left_behind.LeftBehind
    endpoint_changes: bool
    firewall_changes: bool
    todo: list[str]
    compared: list[str]
    expired: Order
    notes: dict[str, str]
    drains: bool
    replacement: Replacement
    retention: Retention
    lease: PlannedLease
    words: dict[str, Any]
    revoke: bool
    nodes: dict[str, PlannedNode]
    etcd_hosts: dict[str, PlannedNode]
    etcd: PlannedEtcd
    proxies: dict[str, Proxy]
    proxy_ports: ProxyPorts
    proxy_timings: ProxyTimings
    firewall: PlannedFirewall
    metrics: PlannedMetrics
    places: dict[str, list[Place]]
    vrrp_tests: dict[str, network_tests.VrrpTest]
    repository_tests: dict[str, network_tests.RepositoryTest]
    package_managers: dict[str, list[str]]
    backends: list[PlannedBackend]
    reporters: list[str]
    clients: dict[str, str]
    vrrp: Vrrp
    containerd: ContainerRuntime
    http_proxy: http_proxy.HttpProxy
    kubeadm: Kubeadm
    kubelet_certificates: KubeletCertificates
    fetch_kubeconfig_server: str
    calico_version: str
    calico_manifest: str
    calico_upstream: str
    calico_installed: bool
    charts: Charts
    upgrade: Upgrade | None
    restore: PlannedRestore | None
    change_endpoint: dict[str, Any] | None
    encryption: PlannedEncryption
    forwarding: NotRequired[Forwarding]
    encrypts_archive: NotRequired[bool]
    records_archive: NotRequired[bool]
    rehearses: NotRequired[str]
    """The control plane that rehearses an upgrade."""
    undelete: NotRequired[dict[str, Any]]
    protections: list[Protection]
    warnings: list[str]
    summary: list[str]
    closing: list[str]
