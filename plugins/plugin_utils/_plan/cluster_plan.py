# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a run: what every role is given, made from the user's inputs and from what the hosts were found to be."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any, cast

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._endpoint import state_file
from ansible_collections.quorum.kubeadm.plugins.module_utils._host import hosts_file, ports
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm import kubeadm_config
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.bootstrap_tokens import revocable
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import Patch
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MEMBER_STATES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest, pod_network_chart
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, RefusedValue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_checks, cluster_bundle
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates import expired_nodes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.kubelet_certificates import kubelet_certificates
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.structure import by_name, changes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import View
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.endpoint_plan import _balancer, _clients, _endpoint, _proxies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.failover import router_id
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.forwarding_checks import set_aside
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.kept import as_the_proxies_have_it
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.membership import updated_proxies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.plan import forwarding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.outside_clients import outside_server
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import dedicated, etcd_documents, etcd_plan
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import host_needs, http_proxy, network_tests
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.firewall_rules import Place, plan_firewall, plan_places
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.choices import left_off, protections, with_defaults
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.defaults.containerd import preferred_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs, without_secrets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.security_profile import PROFILES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm import api_server_files, kubeadm_documents, kubeadm_patches
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import Document
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import left_behind, obstacles
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.visit_plan import _drains, _lease, _notes, _todo, _visit
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._metrics.metrics import plan_metrics
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import reservations, timings
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.check_order import WITHOUT_CLUSTER, checks_of, run_checks, warnings_of
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.plan_types import (
    Balancer,
    Charts,
    ContainerRuntime,
    HostsEntry,
    Kubeadm,
    Plan,
    PlannedBackend,
    PlannedNode,
    ProxyPorts,
    Replacement,
    Retention,
    Vrrp,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import ControllerFiles, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Postponed, Request
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation, look
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import installation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.package_plan import package_managers
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import minor

PAUSE_TAGS = {number: row.pause for number, row in MINORS.items()}
# What is kept unless an input says how many.
KEPT_ARCHIVES, KEPT_UPLOADS, KEPT_UPLOAD_DAYS = 7, 30, 30


class RefusedPlan(RefusedValue):
    """The plan cannot be made; `problems` are all the reasons."""

    def __init__(self, problems: Sequence[Problem], procedure: Procedure) -> None:
        self.problems = problems
        super().__init__("\n".join([f"{procedure.playbook} cannot begin; nothing on any host was changed.", *(f"- {text}" for text in problems)]))


def _is_named(host: Host, address: str) -> bool:
    """Tell whether the endpoint's name has exactly this address in the host's /etc/hosts, and in the copies that pods have."""
    resolved = host.found["resolved"] if host.found else None
    if resolved is None or resolved["stale_copies"]:
        return False
    # Without an address the name is left to the owner, who may have a line for it.
    return hosts_file.is_only_address(address, resolved["hosts_file"]) if address else not resolved.get("managed")


def _has_name(situation: Situation) -> bool:
    """Tell whether clients reach the endpoint by a name, and not by an address."""
    return as_address(situation.endpoint_host) is None


def _node(host: Host, situation: Situation, patches: list[Patch]) -> PlannedNode:
    primary = situation.hosts[situation.course.primary]
    serves = host is primary or host.state == "control_plane"
    view = View(situation.inputs.endpoint_address, str(host.address or ""), str(primary.address), serves, host.control_plane)
    resolves_to = situation.endpoint_type.resolves_to if _has_name(situation) else lambda _view: ""
    version = situation.version_of(host)
    # kubeadm needs no names in /etc/hosts, and the owner's lines may have other addresses for them.
    named = [] if situation.inputs.kubeadm_defaults or host.etcd_only else [*situation.control_planes, *[host] * (not host.control_plane)]
    return PlannedNode(
        inputs=without_secrets(host.inputs),
        name=host.name,
        address=str(host.address or ""),
        interface=host.interface,
        control_plane=host.control_plane,
        version=version,
        bundle_path=situation.bundle_path(version, host),
        sandbox_image=f"{situation.inputs.image_repository}/pause:{PAUSE_TAGS.get(minor(version), PAUSE_TAGS[max(PAUSE_TAGS)])}",
        keeps_containerd=situation.keeps_containerd(host),
        existing_programs=installation.has_existing_programs(host, situation),
        existing_runtime=installation.cri_socket(host) if host.has_own_runtime else "",
        left_to_upgrade=situation.left_to_upgrade(host),
        step=situation.course.steps.get(host.host, "none"),
        reset=host.host in situation.course.reset,
        endpoint_address=resolves_to(view),
        endpoint_address_joined=resolves_to(view._replace(serves=host.control_plane)),
        # Its own and the control planes' names: so a new worker is nothing that another node has to learn of.
        hosts_entries=[HostsEntry(name=other.name, address=str(other.address)) for other in named if other.address],
        sysctls=_sysctls(host, situation),
        modules_to_load=host_needs.modules_to_load(situation.inputs, host),
        packages=host_needs.packages_to_install(situation.inputs, host),
        marks=node_marks.marks(host.inputs.node_labels, host.inputs.node_taints),
        patches=patches,
        files=api_server_files.files(situation.inputs, version) if host.control_plane else [],
        encryption=encryption.first_file(host, situation),
        init_configuration=kubeadm_documents.init_configuration(host, situation, bool(patches)),
        join_configuration=kubeadm_documents.join_configuration(host, situation, bool(patches)),
        upgrade_configuration=kubeadm_documents.upgrade_configuration(host, situation, bool(patches)),
        runs_etcd=host in situation.etcd_members if host.control_plane else host.etcd_only,
    )


def _etcd_hosts(situation: Situation, shared_kubelet: Document) -> dict[str, PlannedNode]:
    """Dedicated etcd hosts are prepared like nodes."""
    hosts, directory = dedicated.hosts(situation), situation.inputs.kubeadm_patches
    given = kubeadm_patches.read(directory) if hosts and directory else []
    configuration = etcd_documents.for_members(kubeadm_documents.with_local_etcd(situation))
    patches = {host.host: [*given, kubeadm_patches.of_kubelet(etcd_documents.kubelet_patch(host.inputs.kubelet_config, shared_kubelet))] for host in hosts}
    return {host.host: {**_node(host, situation, patches[host.host]), "cluster_configuration": configuration} for host in hosts}


def _has_to_revoke(situation: Situation) -> bool:
    """Tell whether join credentials have to be taken back: those of this run, or those that a killed one left."""
    living, course = situation.request.cluster, situation.course
    if living is None or course.initialise or course.joining:
        return True
    return bool(revocable(living["bootstrap_tokens"])) or living["certificates_uploaded"]


def _sysctls(host: Host, situation: Situation) -> dict[str, Any]:
    # FileContent--proc-sys-net-ipv6-conf-default-forwarding of kubeadm's preflight; `all` sets `default` too.
    routing = {"net.ipv6.conf.all.forwarding": 1} if any(network.version == 6 for _name, network in situation.subnets) else {}
    return {**routing, **host.inputs.sysctls}


def _patches(situation: Situation, kubelets: dict[str, Document]) -> dict[str, list[Patch]]:
    """What kubeadm has to patch on each node: the user's patches, and what sets the node's kubelet apart."""
    given = kubeadm_patches.read(situation.inputs.kubeadm_patches) if situation.inputs.kubeadm_patches else []
    # Most nodes are alike.
    kinds: list[Document] = []
    for document in kubelets.values():
        kinds.extend([document] if document not in kinds else [])
    patches: dict[str, list[Patch]] = {}
    reserving = reservations.reserving(situation, given)
    for host in situation.nodes:
        deviation = kubeadm_patches.deviation(kubelets[host.host], kinds)
        own = [patch for patch in given if host.control_plane or kubeadm_patches.is_of_kubelet(patch)]
        reserved = reservations.patches(host, given, situation) if host.host in reserving else []
        patches[host.host] = [*own, *([kubeadm_patches.of_kubelet(deviation)] if deviation else []), *reserved]
    return patches


def _beside_profile(situation: Situation) -> list[str]:
    """What the inventory has otherwise than its security profile, where that counts."""
    profile = situation.inputs.security_profile
    other: dict[str, dict[str, None]] = {}
    for name, preset in PROFILES[profile].items() if "building" in situation.request.procedure.aspects else ():
        for value in [getattr(inputs, name) for inputs in (situation.inputs, *(host.inputs for host in situation.nodes)) if hasattr(inputs, name)]:
            # What the user has besides is nothing that the profile would have otherwise.
            other.setdefault(name, {}).update({change.path: None for change in changes(by_name(preset), by_name(value)) if change.there})
    own = [f"{PREFIX}{name}{f' ({listed(fields)})' if any(fields) else ''}" for name, fields in other.items() if fields]
    return [f"Plan: the inventory overrides the security profile {profile} in {listed(own)}."] if own else []


def _refusal_of_kubeadm(situation: Situation, kubeadm: Kubeadm, init_configuration: Document) -> Problem | None:
    """What only kubeadm itself finds wrong with a new cluster's documents, where the controller has the one that will read them."""
    if not situation.course.initialise or not situation.request.procedure.gives_steps or situation.inputs.install_source != "bundle":
        return None
    documents = [
        kubeadm_config.cluster_configuration(kubeadm["cluster_configuration"]),
        kubeadm_config.init_configuration(init_configuration),
        kubeadm_config.kubelet_configuration(kubeadm["kubelet_configuration"]),
        kubeadm_config.kube_proxy_configuration(kubeadm["kube_proxy_configuration"]),
    ]
    bundle = cluster_bundle.for_controller(situation.inputs.bundle_path, situation.version) or situation.bundle_path(situation.version)
    refusal = cluster_bundle.kubeadm_refusal(bundle, kubeadm_config.render(documents))
    return Problem(f"the kubeadm of {bundle}", f"does not take its configuration: {refusal}", "correct the input that this is from") if refusal else None


def _ways(situation: Situation, balancer: Balancer, places: Mapping[str, list[Place]]) -> dict[str, list[str]]:
    """What `site.yml` opens or tries on each host before it changes anything else, by the names of its conditions. Hosts without any are left out.

    The proxy and the rules of an earlier run have to go where the inventory has none any more.
    """
    inputs, given = situation.inputs, http_proxy.planned(situation)["given"]
    found = {name: host.found for name, host in situation.hosts.items() if host.in_run and host.found}
    every = {
        host: {
            "http_proxy": given or node["package_proxy"],
            "packages": node["packages_interrupted"],
            "firewall": inputs.firewall != "none" or bool(node["firewall"]),
            "metrics": bool(inputs.metrics_networks or node.get("exposes_metrics")),
            "shutdown": bool(inputs.orderly_shutdown or node.get("orderly_shutdown")),
            "ports": inputs.port_test != "skip" and bool(places.get(host)),
            "balancer": balancer["test"] != "skip" and situation.hosts[host].node,
        }
        for host, node in found.items()
    }
    return {host: [way for way, wanted in ways.items() if wanted] for host, ways in every.items() if any(ways.values())}


def _retention(situation: Situation) -> Retention:
    keep, uploads = situation.inputs.snapshot_keep, situation.inputs.snapshot_destination_keep
    return Retention(
        archives=keep or KEPT_ARCHIVES,
        snapshots=keep or 0,
        uploads=KEPT_UPLOADS if uploads is None else uploads,
        upload_days=KEPT_UPLOAD_DAYS if uploads is None else 0,
    )


def _ca_certificate(situation: Situation) -> str:
    """The certificate of the cluster's CA, as far as there is one before this run."""
    restored = situation.request.restoration
    if restored and restored.snapshot:
        return restored.snapshot["ca_certificate"]
    found = situation.hosts[situation.course.primary].found
    return "" if situation.course.initialise or found is None else found["ca_certificate"] or ""


def situation_of(request: Request) -> tuple[Situation, Sequence[Problem]]:
    """The situation, and what is wrong with single inputs."""
    read = read_inputs(request.variables)
    if not request.groups.control_planes:
        empty = Problem("control_planes", "there is no control plane in the inventory", "put an odd number of hosts into this group, usually three")
        raise RefusedPlan([empty, *read.problems], request.procedure)
    return with_defaults(look(request, read)), read.problems


def prepared(request: Request, files: ControllerFiles) -> Request:
    """The request after its procedure's hook `prepare`. If that downloads something, the inputs are checked first; raises RefusedPlan."""
    procedure = request.procedure
    try:
        return replace(procedure.prepare(replace(request, postpones_downloads=True), files), postpones_downloads=False)
    except Postponed:
        situation, of_inputs = situation_of(replace(request, cluster=None))
    found, _is_postponed = run_checks(situation, (check for check in checks_of(procedure) if check in WITHOUT_CLUSTER))
    if of_inputs or found:
        raise RefusedPlan([*of_inputs, *found], procedure)
    return procedure.prepare(request, files)


def make_plan(request: Request) -> Plan:
    """Make the plan, or raise RefusedPlan with everything that is wrong. Nothing is downloaded for a run that can be refused without it."""
    with suppress(Postponed):
        return _plan(replace(request, postpones_downloads=True))
    return _plan(request)


def _plan(request: Request) -> Plan:
    situation, of_inputs = situation_of(request)
    situation, not_applied = as_the_proxies_have_it(situation)
    situation, not_forwarded = set_aside(situation)
    found, is_postponed = run_checks(situation, checks_of(request.procedure))
    problems = [*of_inputs, *found] or obstacles.problems(situation, _todo(situation), _drains(situation))
    if problems:
        raise RefusedPlan(problems, request.procedure)

    inputs, course = situation.inputs, situation.course
    primary = situation.hosts[course.primary]
    kubelets = kubeadm_documents.kubelet_configurations(situation)
    patches = _patches(situation, kubelets)
    nodes = {node.host: _node(node, situation, patches[node.host]) for node in situation.nodes}
    kubeadm = Kubeadm(
        cluster_configuration=kubeadm_documents.cluster_configuration(situation),
        kubelet_configuration=kubeadm_patches.shared(list(kubelets.values())),
        kube_proxy_configuration=kubeadm_documents.kube_proxy_configuration(situation),
    )
    proxies = _proxies(situation)
    balancer, places = _balancer(situation), plan_places(situation)
    refusal = _refusal_of_kubeadm(situation, kubeadm, nodes[course.primary]["init_configuration"])
    if refusal:
        raise RefusedPlan([refusal], request.procedure)
    if is_postponed:
        raise Postponed
    has_primary = primary.in_run or not request.procedure.needs_hosts
    firewall = plan_firewall(situation, {host: proxy["peers"] for host, proxy in proxies.items()} if situation.endpoint_type.floating else {})
    protected = protections(situation)
    shared = Plan(
        inputs=without_secrets(inputs)
        | {"calico_version": situation.calico_version or inputs.calico_version, "endpoint_name": situation.endpoint_host}
        | {"pod_network_manifests": bundle_checks.manifests(situation), "node_loss_budget": timings.step(situation).budget},
        endpoint=_endpoint(situation),
        balancer=balancer,
        primary=course.primary,
        initialise=course.initialise,
        ca_certificate=_ca_certificate(situation),
        stale_members=[HostsEntry(name=host.name, address=str(host.address)) for host in situation.replaced],
        stale_nodes=[HostsEntry(name=host.name, address=str(host.address)) for host in situation.replacing],
        reset=course.reset,
        joining=course.joining,
        joining_control_planes=situation.joining_as(control_plane=True),
        joining_workers=situation.joining_as(control_plane=False),
        registering=course.registering,
        unnamed=[host.host for host in situation.nodes if _has_name(situation) and not _is_named(host, nodes[host.host]["endpoint_address"])],
        ways=_ways(situation, balancer, places),
        marked=[host for host, step in course.steps.items() if step != "none" and nodes[host]["marks"]],
        present=[host.name for host in situation.nodes if host.in_run and host.state in MEMBER_STATES],
        awaited=[host.name for host in situation.nodes if host.in_run],
        order=situation.order,
        visits={host.host: _visit(host, situation) for host in [*situation.leaving, *situation.visitable]},
        leaving={},
        left_behind=left_behind.planned(situation),
        endpoint_changes=False,
        firewall_changes=False,
        todo=_todo(situation),
        compared=[],
        expired=expired_nodes.expired(situation),
        notes=_notes(situation),
        drains=_drains(situation),
        replacement=Replacement(first=inputs.drain_replace_first is not False, fall_back=inputs.drain_replace_first is None),
        retention=_retention(situation),
        lease=_lease(situation),
        words=dict(request.words),
        revoke=_has_to_revoke(situation),
        nodes=nodes,
        etcd_hosts=_etcd_hosts(situation, kubeadm["kubelet_configuration"]),
        etcd=etcd_plan.planned(situation),
        proxies=proxies,
        proxy_ports=ProxyPorts(monitor=ports.MONITOR, etcd=ports.ETCD_HEALTH, statistics=ports.STATISTICS),
        proxy_timings=situation.proxy_timings,
        firewall=firewall,
        metrics=plan_metrics(situation, firewall["peers"]),
        places=places,
        vrrp_tests=network_tests.plan_vrrp(situation),
        repository_tests=network_tests.plan_repositories(situation),
        package_managers=package_managers(situation),
        reporters=[host.host for host in situation.control_planes if situation.proxies or inputs.balancer_has_reporters],
        backends=[PlannedBackend(name=host.name, address=str(host.address), port=ports.API_SERVER) for host in situation.control_planes],
        clients=_clients(situation),
        vrrp=Vrrp(
            router_id=router_id(int(situation.endpoint_address or 0)) if inputs.vrrp_router_id is None else inputs.vrrp_router_id,
            state_file=state_file.PATH if situation.endpoint_type.mover == "keepalived" else "",
        ),
        containerd=ContainerRuntime(
            source=situation.containerd_source,
            version=situation.containerd_version or "",
            preferred_version=preferred_version(situation),
            systemd_cgroup=inputs.cgroup_driver == "systemd",
        ),
        http_proxy=http_proxy.planned(situation),
        kubeadm=kubeadm,
        kubelet_certificates=kubelet_certificates(situation),
        fetch_kubeconfig_server=outside_server(situation),
        calico_version=situation.calico_version,
        calico_manifest=situation.calico_manifest,
        calico_upstream=calico_manifest.UPSTREAM.format(version=situation.calico_version or inputs.calico_version),
        calico_installed=situation.calico_installed,
        charts=Charts(
            managed="restoring" not in request.procedure.aspects and has_primary and (bool(inputs.charts) or pod_network_chart.is_chart(inputs)),
            daemon_set=POD_NETWORKS[inputs.pod_network].daemon_set if pod_network_chart.is_chart(inputs) else "",
            bundle=pod_network_chart.chart_bundle(situation),
            pod_network=pod_network_chart.release(situation),
        ),
        upgrade=situation.upgrade,
        restore=None,
        change_endpoint=None,
        encryption=encryption.planned(situation),
        protections=protected,
        warnings=[*not_applied, *not_forwarded, *warnings_of(situation), *obstacles.warnings(situation, _todo(situation), _drains(situation))],
        summary=[*request.procedure.summary(situation), *_beside_profile(situation), *left_off(situation, protected)],
        closing=list(request.procedure.closing(situation)),
    )
    if forwarded := forwarding(situation):
        shared["forwarding"] = forwarded
        if updated := updated_proxies(forwarded, situation):
            forwarded["updated"] = updated
    return cast(Plan, {**shared, **request.procedure.planned(situation)})
