# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory and the cluster side by side: what the checks and the plan read."""

from __future__ import annotations

import ipaddress
import os
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._host import ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import On, Port
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.cluster_state import MAINTENANCE, SUSPENDED, ProcedureLease, is_only_borrowed
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES, PKI, url_host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.encodings import decoded
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import RUN_APPLY, RUN_SITE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import Address, Network, as_address, release
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_contents, bundle_layout, cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES, EndpointType, Groups, split_endpoint
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.families import families, virtual_ips
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.proxy_timings import ProxyTimings, proxy_timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import ETCD_TOPOLOGIES, EtcdTopology
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.identity.copies import copies, without_copied_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import Inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import GIVEN_TO_ROLES, MEANT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visits import Order, walking_order
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.course import Course, set_course
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host, is_place_of, leaving_hosts, may_serve, members_of, resolve_hosts, unused
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import YES, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.trial_state import effective_inputs, effective_tags, trial_of

# The check of kubeadm's preflight that wants an empty directory for etcd's data.
ETCD_PREFLIGHT = "DirAvailable--var-lib-etcd"


def run_apply(lease: ProcedureLease | None, found: Mapping[str, Any]) -> str:
    """The advice for work that `site` does. `apply` does it too, but may be refused during a trial and after an unfinished procedure."""
    return RUN_SITE if (lease and not is_only_borrowed(lease)) or trial_of(found) else RUN_APPLY


@dataclass(frozen=True)
class Situation:
    """What the user wants and what there is, side by side: what the checks look at and the plan is made from.

    Properties are cached, since many go through all hosts and are read for each host. Callers must not change their values.
    """

    request: Request
    inputs: ClusterInputs
    refused_inputs: frozenset[str]
    hosts: dict[str, Host]
    course: Course
    leaving: list[Host] = field(default_factory=list)
    """The nodes that this run takes out of the cluster. All else is about the cluster without them, also the groups of the request."""
    inventory: Groups = Groups((), (), ())
    """The groups with them."""
    copies: dict[str, str] = field(default_factory=dict)
    """The hosts that have the files of another machine, each with that one's name in the cluster. They are planned as no members."""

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

    @cached_property
    def endpoint_type(self) -> EndpointType:
        return ENDPOINT_TYPES[self.inputs.endpoint_type]

    @cached_property
    def etcd(self) -> EtcdTopology:
        return ETCD_TOPOLOGIES[self.inputs.etcd_topology]

    @cached_property
    def active_router(self) -> str | None:
        """The host that has the endpoint's address, where it floats."""
        vip = self.endpoint_address if self.endpoint_type.floating else None
        return next((host.host for host in [*self.proxies, *self.leaving] if any(address == vip for _name, address, _network in host.networks())), None)

    @cached_property
    def etcd_leader(self) -> str | None:
        """The host whose member leads etcd, where that is known."""
        leaders = [member["name"] for member in members_of(self.request) if member["leader"]]
        return next((host.host for host in [*self.etcd_members, *self.leaving] if host.name in leaders), None)

    @cached_property
    def lease(self) -> ProcedureLease | None:
        """The Lease of the procedures, where one is at work or was cut short."""
        return self.request.cluster["lease"] if self.request.cluster else None

    @property
    def run_apply(self) -> str:
        return run_apply(self.lease, self.request.found)

    def seen_by(self, procedure: Procedure) -> Situation:
        """The same hosts and inputs, for the checks of another procedure."""
        return replace(self, request=replace(self.request, procedure=procedure))

    def said(self, word: str) -> bool:
        """Whether a word was switched on."""
        return self.request.words.get(word) in YES

    @cached_property
    def left_in_maintenance(self) -> list[str]:
        """The hosts of this run that an earlier one entered and did not leave."""
        nodes = self.request.cluster["nodes"] if self.request.cluster else []
        marked = [node["name"] for node in nodes if MAINTENANCE in node["annotations"]]
        return [host.host for host in self.nodes if host.in_run and host.name in marked]

    @cached_property
    def suspended(self) -> list[Host]:
        """The nodes that stay in maintenance until `resume_node`. The table of states keeps them out of the runs of other rolling procedures."""
        nodes = self.request.cluster["nodes"] if self.request.cluster else []
        marked = [node["name"] for node in nodes if SUSPENDED in node["annotations"]]
        return [host for host in self.nodes if host.name in marked]

    @cached_property
    def left_behind(self) -> list[Host]:
        """The nodes that are not Ready or suspended, and that --limit excludes, in a procedure that visits nodes."""
        nodes = self.request.cluster["nodes"] if self.request.cluster and self.request.procedure.walks else []
        down = [node["name"] for node in nodes if not node["ready"] or SUSPENDED in node["annotations"]]
        return [host for host in self.nodes if not host.in_run and host.name in down]

    @cached_property
    def etcd_members(self) -> list[Host]:
        """The hosts on which a member of etcd runs, or will."""
        return [self.hosts[name] for name in (*self.etcd.members(self.request.groups), *self.request.etcd_hosts)]

    @cached_property
    def endpoint_port(self) -> int:
        return self.endpoint_type.port if self.inputs.endpoint_port is None else self.inputs.endpoint_port

    @cached_property
    def endpoint_host(self) -> str:
        """The name or address that clients use; without an endpoint, the address of the one API server."""
        return self.inputs.endpoint_name if self.endpoint_type.named else str(self.hosts[self.course.primary].address or "")

    @cached_property
    def endpoint_host_port(self) -> str:
        return f"{url_host(self.endpoint_host)}:{self.endpoint_port}"

    @cached_property
    def has_endpoint_already(self) -> bool:
        """Whether the cluster has the endpoint that the inventory describes, in any spelling."""
        living = self.request.cluster
        wanted = split_endpoint(self.endpoint_host_port) if self.endpoint_type.named else None
        return living is not None and living["reachable"] and split_endpoint(living["endpoint"]) == wanted

    @cached_property
    def endpoint_is_owners(self) -> bool:
        """Whether the endpoint of an existing cluster is served and resolved by others: then its name is taken as it is, even that of a node."""
        return not self.is_new and not self.proxies and self.endpoint_type.address == "unused"

    @cached_property
    def control_plane_endpoint(self) -> str:
        """kubeadm's field, as the cluster spells it; empty where there is none."""
        if self.request.cluster and self.has_endpoint_already:
            return self.request.cluster["endpoint"] or ""
        return self.endpoint_host_port if self.endpoint_type.named else ""

    @cached_property
    def is_new(self) -> bool:
        """Whether this run makes a cluster that has not been there before."""
        return self.course.initialise and self.request.procedure.gives_steps and self.request.restoration is None

    @cached_property
    def certificates_dir(self) -> str:
        return str(self.inputs.kubeadm_config.get("certificatesDir", f"/{PKI}")).rstrip("/")

    @cached_property
    def proxies_have_etcd(self) -> bool:
        """Whether every API server has a proxy of its own beside it, which can ask the etcd there and tell the others."""
        beside = {proxy.host for proxy in self.proxies} == {host.host for host in self.control_planes}
        return self.endpoint_type.floating and self.etcd.beside_api_servers and beside

    def ports(self, host: Host) -> list[Port]:
        """The ports that a host must have for itself, as the inputs say them, with the address that each listens on; `*`: all of them."""
        has: dict[On, bool] = {
            "node": host.node,
            "control_plane": host.control_plane,
            "etcd_member": host in self.etcd_members,
            "proxy": self.is_proxy(host),
            "proxied": host.control_plane and (bool(self.proxies) or self.inputs.balancer_has_reporters),
            "monitored": bool(self.inputs.metrics_networks),
        }
        given: dict[int, dict[str, Any]] = {
            ports.ENDPOINT: {"number": self.endpoint_port, "address": self.endpoint_type.proxy_address},
            ports.STATISTICS: {"address": host.inputs.statistics_address or "own"},
            # The checks of a passthrough load balancer may be addressed to the load balancer itself.
            ports.API_HEALTH: {"address": "*", "reached_from": ("client",)} if self.inputs.balancer_has_reporters else {},
        }
        unused = None if self.inputs.statistics_password else ports.STATISTICS
        needed = (port._replace(**given.get(port.number, {})) for port in ports.PORTS if has[port.on] and port.number != unused)
        addresses = {"own": str(host.address), "loopback": ports.loopback(str(host.address))}
        return [port._replace(address=addresses.get(port.address, port.address)) for port in needed]

    @cached_property
    def proxy_timings(self) -> ProxyTimings:
        return proxy_timings(self.inputs)

    @cached_property
    def endpoint_address(self) -> Address | None:
        return as_address(self.inputs.endpoint_address)

    @cached_property
    def virtual_ips(self) -> dict[int, Address]:
        return virtual_ips(self.inputs)

    @cached_property
    def balancer_addresses(self) -> list[Address]:
        """Where the load balancer is: as the user says, or as DNS tells hosts whose own /etc/hosts does not say otherwise."""
        given = self.endpoint_address or as_address(self.inputs.endpoint_name)
        if given is not None:
            return [given]
        known = [host.found["resolved"] for host in self.nodes if host.found and host.found["resolved"]]
        told = [address for resolved in known if resolved and not resolved["hosts_file"] for address in resolved["addresses"]]
        return [address for address in map(as_address, dict.fromkeys(told)) if address]

    @cached_property
    def nodes(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.node]

    @cached_property
    def with_kubelet(self) -> list[Host]:
        """The nodes and the dedicated etcd hosts."""
        return [host for host in self.hosts.values() if host.node or host.etcd_only]

    @cached_property
    def separate_proxies(self) -> list[Host]:
        """The proxies that have no kubelet, in a procedure that visits them."""
        return [host for host in self.proxies if not (host.node or host.etcd_only)] if self.request.procedure.visits_proxies else []

    @cached_property
    def visitable(self) -> list[Host]:
        """The hosts that stay in the cluster, and that the procedure can visit."""
        return [*self.with_kubelet, *self.separate_proxies]

    @cached_property
    def members(self) -> list[Host]:
        """The nodes of this run that belong to the cluster."""
        return [host for host in self.nodes if host.in_run and host.state in MEMBER_STATES]

    @cached_property
    def control_planes(self) -> list[Host]:
        return [host for host in self.hosts.values() if host.control_plane]

    @cached_property
    def proxies(self) -> list[Host]:
        """The hosts on which our HAProxy serves the endpoint."""
        return [self.hosts[name] for name in self.endpoint_type.proxies(self.request.groups)]

    @cached_property
    def _proxy_names(self) -> frozenset[str]:
        return frozenset(proxy.host for proxy in self.proxies)

    def is_proxy(self, host: Host) -> bool:
        return host.host in self._proxy_names

    @cached_property
    def proxies_left_out(self) -> dict[str, bool]:
        """The proxies that this run excludes, each with whether it could take part. Of a worker outside the run, the cluster alone knows that."""
        ready = [node["name"] for node in self.request.cluster["nodes"] if node["ready"]] if self.request.cluster else []
        return {proxy.host: proxy.found is not None or proxy.name in ready for proxy in self.proxies if not proxy.in_run}

    @cached_property
    def subnets(self) -> list[tuple[str, Network]]:
        """The cluster's own networks, each with the input it comes from; not those that were refused."""
        given = (("cluster_pod_subnets", self.inputs.pod_subnets), ("cluster_service_subnets", self.inputs.service_subnets))
        return [(name, ipaddress.ip_network(subnet)) for name, subnets in given if name not in self.refused_inputs for subnet in subnets]

    @cached_property
    def kubernetes_minor(self) -> int:
        return upgrade.minor(self.version)

    @cached_property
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
                components=effective_tags(host.found) if host.found else {},
            )
            for host in self.with_kubelet
            if host.in_service or (host.found is None and host.name in running)
        ]

    @cached_property
    def upgrade(self) -> upgrade.Upgrade | None:
        """What an upgrade has to do next; None for other procedures."""
        return self.request.procedure.next_upgrade(self)  # type: ignore[arg-type]  # mypy knows this file by two names

    @cached_property
    def etcd_tag(self) -> str | None:
        """The tag of etcd's image that the user has written."""
        etcd = self.inputs.kubeadm_config.get("etcd") or {}
        return (etcd.get("local") or {}).get("imageTag")

    @cached_property
    def order(self) -> Order:
        """The nodes in the order in which a procedure visits them; the dead ones first, since etcd counts them until they are out of it."""
        groups, dead = self.request.groups, [host.host for host in self.leaving if host.found is None]
        control_planes, workers = ([host.host for host in self.leaving if host.control_plane is kind and not host.etcd_only] for kind in (True, False))
        first = dead or self.left_in_maintenance
        order = walking_order([*control_planes, *groups.control_planes], [*workers, *groups.workers], self.etcd_leader, self.active_router, first)
        # A member that is down comes first, since no other may stop meanwhile.
        healthy = [member["name"] for member in members_of(self.request) if member["healthy"]]
        etcd = [host for host in (*self.leaving, *self.hosts.values()) if host.etcd_only]
        etcd.sort(key=lambda host: (host.name in healthy, host.host == self.etcd_leader))
        if self.separate_proxies:
            order["proxies"] = sorted((host.host for host in self.separate_proxies), key=lambda host: host == self.active_router)
        return {**order, "etcd": [host.host for host in etcd]} if etcd else order

    @cached_property
    def upgrade_under_way(self) -> bool:
        """Whether an upgrade has begun, and not every node is done; workers may just be ahead of a snapshot that is restored."""
        return self.configured_version is not None and self.request.restoration is None and upgrade.is_mixed(self.versions, self.configured_version)

    @cached_property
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
        return host.in_service and self.upgrade is None and self.upgrade_under_way

    def version_of(self, host: Host) -> str:
        """The version of Kubernetes that a node is to have after this run."""
        if self.left_to_upgrade(host):
            kubelet = (host.found["kubelet"]["version"] if host.found else None) or self.version
            # The owner may have no bundle of a kubelet that is ahead of the cluster.
            return self.configured_version if self.configured_version and upgrade.older(self.configured_version, kubelet) else kubelet
        if self.configured_version is None or self.upgrade is not None or not self.upgrade_under_way:
            return self.version
        return upgrade.joining_version(host.control_plane, self.versions, self.configured_version)

    def bundle_path(self, version: str, host: Host | None = None) -> str:
        """The bundle's directory for a version and for the architecture of a host, by default the primary."""
        return bundle_layout.locate(self.inputs.bundle_path, version, (host or self.hosts[self.course.primary]).architecture)

    @cached_property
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
        return host.has_own_runtime or (host.in_service and not self.request.procedure.replaces_packages)

    @cached_property
    def containerd_todo(self) -> list[str]:
        """The nodes of this run that an upgrade gives another containerd."""
        wanted = self.containerd_version if self.request.procedure.replaces_packages else None
        ours = [host for host in self.with_kubelet if host.in_run and not host.has_own_runtime]
        return [host.host for host in ours if wanted and host.found and host.found["containerd"]["version"] not in (None, wanted)]

    @cached_property
    def calico_there(self) -> str:
        """The release of Calico that the cluster runs; empty where it has none, or its image does not tell."""
        return calico_manifest.node_release(self.request.cluster["addons"].get("calico-node", "")) if self.request.cluster else ""

    @cached_property
    def calico_version(self) -> str:
        """The release of upstream's manifest. The default never replaces a later one; empty where only the restored cluster will tell which it has."""
        if self.request.is_set("cluster_calico_version"):
            return self.inputs.calico_version
        if self.request.restoration and self.request.cluster is None:
            return ""
        return max(self.inputs.calico_version, self.calico_there, key=lambda version: release(version) or ())

    @cached_property
    def calico_release(self) -> str:
        """The release of that manifest; empty where a path or a URL does not tell."""
        manifest = self.calico_manifest
        if not manifest:
            return self.calico_version
        if os.path.isfile(manifest):
            return calico_manifest.node_release(decoded(Path(manifest).read_bytes(), "replace"))
        named = re.search(r"/v([0-9]+\.[0-9]+\.[0-9]+)/", manifest)
        return named[1] if named else ""

    @cached_property
    def lacks_kube_proxy(self) -> bool:
        """Whether the cluster is there, and has no DaemonSet of kube-proxy."""
        living = self.request.cluster
        return living is not None and living["reachable"] and "kube-proxy" not in living["addons"]

    @cached_property
    def keeps_swap(self) -> bool:
        return any(node.inputs.swap == "keep" for node in self.nodes)

    @cached_property
    def uses_bundle(self) -> bool:
        return "bundle" in (self.inputs.install_source, self.containerd_source)

    @cached_property
    def calico_manifest(self) -> str:
        """Calico's manifest: the user's, else the bundle's; empty is upstream's of the release."""
        bundle = self.bundle_path(self.version) if self.uses_bundle else ""
        bundled = os.path.join(bundle, "manifests", "calico.yaml")
        return bundle_contents.manifest(bundle, self.inputs.calico_manifest) or (bundled if bundle and os.path.isfile(bundled) else "")

    @cached_property
    def calico_installed(self) -> bool:
        """Whether the cluster has the release of Calico that is described; of a manifest of the user's own, whether it has any."""
        return bool(self.calico_there) and (bool(self.calico_manifest) or self.calico_there == self.calico_version)

    @cached_property
    def with_old_endpoint(self) -> list[str]:
        """The hosts on which a change of the endpoint has not removed the old one yet."""
        return [host.host for host in self.hosts.values() if host.found and host.found.get("has_old_endpoint")]

    def joining_as(self, control_plane: bool) -> list[str]:
        """The hosts that join as control planes, or those that join as workers."""
        return [host for host in self.course.joining if self.hosts[host].control_plane is control_plane]

    @cached_property
    def replacing(self) -> list[Host]:
        """Machines that have to join by a name that the cluster knows already, that of a dead machine, or will know: of a join that was cut short.

        The kubelet of such a join goes on by itself, so the cluster may hear of its node later than this look at it.
        """
        known = {node["name"] for node in self.request.cluster["nodes"]} if self.request.cluster else set()
        # Of a cluster that is restored, the first control plane forgets the others itself.
        joining = [host for host in map(self.hosts.__getitem__, self.course.joining) if not (host.control_plane and self.request.restoration)]
        return [host for host in joining if host.name in known or host.state == "half_joined"]

    @cached_property
    def replaced(self) -> list[Host]:
        """New machines in the place of members that etcd still knows, and whose member no longer answers."""
        members = self.request.cluster["etcd_members"] if self.request.cluster else []
        dead = [member for member in members if not member["healthy"]]
        return [host for host in self.etcd_members if self.course.steps.get(host.host) == "join" and any(is_place_of(member, host) for member in dead)]

    @cached_property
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


def look(request: Request, inputs: Inputs) -> Situation:
    """Bring together what is wanted and what there is; takes at least one control plane."""
    vips, family = virtual_ips(inputs.cluster), families(inputs.cluster)[0]
    originals = copies(request)
    request = without_copied_names(request, originals)
    hosts = resolve_hosts(request, inputs.hosts, vips.get(family, next(iter(vips.values()), None)), family)
    # From here on, a host of both groups is a control plane only.
    inventory = request.groups._replace(workers=[host for host in request.groups.workers if host not in request.groups.control_planes])
    request = replace(request, groups=inventory)
    leaving = leaving_hosts(request, hosts)
    gone = {host.host for host in leaving} | unused(request, hosts, originals)
    staying = [host for host in hosts if host.host not in gone]
    # Without a control plane that belongs to it, there is no cluster to be planned. The checks say so.
    if any(map(may_serve, staying)):
        hosts = staying
        request = replace(request, groups=Groups(*([host for host in group if host not in gone] for group in inventory)))
        request = replace(request, etcd_hosts=[host for host in request.etcd_hosts if host not in gone])
    return Situation(
        request=request,
        inputs=effective_inputs(inputs.cluster, request),
        refused_inputs=inputs.refused,
        hosts={host.host: host for host in hosts},
        course=set_course(hosts, request.procedure, request.cluster, request.restoration.snapshot if request.restoration else None),
        leaving=leaving,
        inventory=inventory,
        copies=originals,
    )
