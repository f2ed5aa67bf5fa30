# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All checks and warnings of a plan, in the order in which they are printed."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_checks import (
    check_calico,
    check_kube_proxy,
    check_mtu,
    check_pod_network,
    check_pools,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.release_checks import check_charts, check_pod_network_hosts, check_same_pod_network
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._backup.upload_checks import check_uploads
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem, of_each
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle import bundle_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.authority_checks import check_own_authorities, warn_of_authorities
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._certificates.name_constraints import check_name_constraints, check_renewed_names
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.controller import check_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud.nodes import check_nodes, warn_of_nodes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drift.change_checks import check_changes, check_new_version, check_read_files, check_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._encryption import encryption_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint import endpoint_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.forwarding_checks import check_forwarding, warn_of_forwarding
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.forwarding.membership import warn_of_backends
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.virtual_ips import check_second_address, check_unused_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd import etcd_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._etcd.topology import is_wasteful
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host import machine_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.address_checks import check_addresses, check_families, check_networks, check_room
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.firewall_rules import check_firewall, warn_of_firewalls
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_checks import check_names, check_reached, check_systems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_warnings import _eviction_warnings, _input_warnings, check_variables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.control_plane_checks import (
    check_files,
    check_kubeadm_patches,
    check_leases,
    check_static_pods,
    check_validity,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeconfig_checks import check_kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubelet_checks import (
    check_component_configs,
    check_feature_gates,
    check_kernel_defaults,
    check_kubelet_certificates,
    check_kubelet_config,
    check_marks,
    check_removed_flags,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.pod_security_checks import check_pod_security_file
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import procedure_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._metrics.metrics import warn_of_metrics
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import new_nodes
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.membership_checks import (
    check_clusters,
    check_first_init,
    check_members,
    check_outside_etcd,
    check_registered,
    check_serving,
    check_there,
    check_unfinished,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node.stray_manifests import check_hidden_manifests, warn_of_manifests
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss import dns_and_api
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.budget_checks import (
    check_budget,
    check_shutdown,
    warn_of_budget,
    warn_of_kept_budget,
    warn_of_stale_caches,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.reservations import check_reservations
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.earlier_runs import warn_of_nodes_left
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Aspect, Check, Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.request import Postponed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.states.table import check_states
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import refused_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._repair.damage_checks import check_damage, warn_of_damage
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software import package_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.installation_checks import check_certificates_dir
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._software.software_checks import (
    OLDEST_CONTAINERD,
    check_bundle,
    check_containerd,
    check_repository,
)

# In the order of a message that has several.
CHECKS: tuple[tuple[Aspect, Check], ...] = (
    ("reached", check_reached),
    ("registered", check_damage),
    ("description", check_variables),
    ("machines", check_systems),
    ("machines", machine_checks.check_machines),
    ("machines", machine_checks.check_clocks),
    ("description", check_names),
    ("description", etcd_checks.check_topology),
    ("description", endpoint_checks.check_endpoint),
    ("machines", machine_checks.check_own_names),
    ("description", check_addresses),
    ("machines", new_nodes.check_ambiguous_addresses),
    ("description", check_families),
    ("description", check_networks),
    ("machines", machine_checks.check_same_network),
    ("machines", machine_checks.check_routes),
    ("machines", machine_checks.check_way_to_services),
    ("description", check_room),
    ("description", endpoint_checks.check_balancer),
    ("description", endpoint_checks.check_proxies),
    ("description", endpoint_checks.check_virtual_ip),
    ("description", check_second_address),
    ("machines", check_unused_address),
    ("description", endpoint_checks.check_failover),
    ("description", endpoint_checks.check_endpoint_port),
    ("machines", endpoint_checks.check_ports),
    ("machines", endpoint_checks.check_other_proxies),
    ("machines", endpoint_checks.check_statistics),
    ("building", check_forwarding),
    ("machines", machine_checks.check_sysctls),
    ("machines", machine_checks.check_kernel_modules),
    ("machines", check_containerd),
    ("machines", check_bundle),
    ("machines", bundle_checks.check_forced_pulls),
    ("building", bundle_checks.check_calico_version),
    ("building", bundle_checks.check_kept_pod_network),
    ("machines", check_repository),
    ("machines", package_checks.check_packages),
    ("building", check_pod_network),
    ("building", check_mtu),
    ("building", check_same_pod_network),
    ("building", check_pod_network_hosts),
    ("building", check_charts),
    ("building", check_controller),
    ("building", check_nodes),
    ("building", check_pools),
    ("building", check_firewall),
    ("building", check_uploads),
    ("building", check_kubeconfig),
    ("building", check_component_configs),
    ("building", check_feature_gates),
    ("building", check_removed_flags),
    ("building", check_static_pods),
    ("building", check_leases),
    ("building", check_budget),
    ("building", check_shutdown),
    ("new settings", check_reservations),
    # An upgrade applies the patches too.
    ("machines", check_reservations),
    ("building", check_validity),
    ("building", check_certificates_dir),
    ("building", check_kube_proxy),
    ("building", dns_and_api.check_dns_and_api),
    ("building", check_marks),
    ("building", check_kubelet_config),
    ("building", check_kernel_defaults),
    ("building", check_kubelet_certificates),
    ("building", check_kubeadm_patches),
    ("building", check_files),
    ("building", check_pod_security_file),
    ("building", check_own_authorities),
    ("building", machine_checks.check_named_files),
    ("building", etcd_checks.check_client_files),
    ("one cluster", check_name_constraints),
    ("one cluster", check_renewed_names),
    ("one cluster", check_clusters),
    ("one cluster", etcd_checks.check_hosts),
    ("alone", check_states),
    ("registered", check_registered),
    ("registered", check_outside_etcd),
    ("building", check_first_init),
    ("building", check_unfinished),
    ("existing", check_there),
    ("serving", check_serving),
    ("building", check_members),
    ("building", etcd_checks.check_members),
    ("building", check_new_version),
    ("building", check_version),
    ("unchanged", check_changes),
    ("unchanged", etcd_checks.check_unchanged),
    ("building", check_read_files),
    ("unchanged", check_calico),
    ("walking", procedure_checks.check_words),
    ("walking", procedure_checks.check_nodes_serve),
    ("walking", check_hidden_manifests),
    ("encrypting", encryption_checks.check_encryption_inputs),
    ("encrypting", encryption_checks.check_encryption_keys),
    ("encrypting", encryption_checks.check_lost_file),
    ("encrypting", encryption_checks.check_own_file),
    ("encrypting", encryption_checks.check_own_keys),
)

# What has no meaning where the endpoint's type was refused.
OF_ENDPOINT_TYPE = (
    endpoint_checks.check_balancer,
    endpoint_checks.check_proxies,
    endpoint_checks.check_virtual_ip,
    check_second_address,
    endpoint_checks.check_failover,
    endpoint_checks.check_endpoint_port,
    endpoint_checks.check_ports,
    endpoint_checks.check_statistics,
    check_forwarding,
)
# What reports only symptoms once check_damage has named a cause, with advice that would do more harm than the repair.
OF_DAMAGE = (
    check_renewed_names,
    check_registered,
    check_outside_etcd,
    check_serving,
    check_members,
    etcd_checks.check_members,
    check_version,
    check_changes,
    procedure_checks.check_nodes_serve,
)
# What reads neither the cluster nor the addresses that its nodes have in it, and so can be checked before a snapshot says what they are.
WITHOUT_CLUSTER = (
    check_reached,
    check_variables,
    check_room,
    endpoint_checks.check_failover,
    endpoint_checks.check_endpoint_port,
    check_repository,
    check_uploads,
    check_kubeconfig,
    check_component_configs,
    check_feature_gates,
    check_removed_flags,
    check_leases,
    check_validity,
    check_marks,
    check_kubelet_config,
    check_kubelet_certificates,
    check_kubeadm_patches,
    check_files,
    procedure_checks.check_words,
    encryption_checks.check_encryption_inputs,
)


def checks_of(procedure: Procedure) -> Iterator[Check]:
    """The shared checks of its aspects, and its own. The table of states applies to every procedure."""
    for aspect, check in CHECKS:
        if aspect in procedure.aspects or check is check_states:
            yield check
        yield from (own for shared, own in procedure.checks_after if shared is check)
    yield from procedure.checks


def problems_of(situation: Situation, refused: bool = False) -> list[Problem]:
    """Everything that must not be, as far as it concerns the procedure. Nothing is downloaded for a run that is refused already."""
    request = replace(situation.request, postpones_downloads=refused)
    return run_checks(replace(situation, request=request), checks_of(request.procedure))[0]


def run_checks(situation: Situation, checks: Iterable[Check]) -> tuple[list[Problem], bool]:
    """The problems, and whether a check has stopped at a download that is postponed."""
    procedure = situation.request.procedure
    moot = OF_ENDPOINT_TYPE if "cluster_endpoint_type" in situation.refused_inputs else ()
    found: list[Problem] = []
    is_postponed = is_damaged = False
    for check in dict.fromkeys(one for one in checks if one not in moot):
        try:
            for problem in () if is_damaged and check in OF_DAMAGE else check(situation):
                found.append(problem)
                is_damaged |= check is check_damage
        except Postponed:
            is_postponed = True
    # New machines tend to have a fault in common; of a node that is in service each is a case of its own.
    everywhere = f" of {listed(host.host for host in situation.nodes)}"
    shorter = (problem._replace(subject=problem.subject.removesuffix(everywhere)) for problem in found)
    return [*refused_words(procedure, situation.request.said), *(together(shorter) if procedure.gives_steps else shorter)], is_postponed


def together(problems: Iterable[Problem]) -> list[Problem]:
    """Each problem once, with all hosts that have it."""
    subjects: dict[tuple[str, str], list[str]] = {}
    for problem in problems:
        subjects.setdefault((problem.wrong, problem.write), []).append(problem.subject)
    return [of_each(names, *text) for text, names in subjects.items()]


def warnings_of(situation: Situation) -> list[str]:
    """What is allowed and yet worth knowing, of a situation without problems."""
    warnings = list(_input_warnings(situation))
    count = len(situation.etcd_members)
    if is_wasteful(count):
        warnings.append(f"There are {count} hosts in {situation.etcd.group}, which tolerate no more failures than {count - 1}; an odd number is better.")
    if situation.inputs.allow_old_containerd and situation.kubernetes_minor in OLDEST_CONTAINERD:
        warnings.append("cluster_allow_old_containerd is set: upstream supports this Kubernetes with containerd 2.0 and later only.")
    warnings += situation.request.procedure.warnings(situation)
    warnings += etcd_checks.warnings(situation)
    warnings += warn_of_damage(situation)
    warnings += encryption_checks.warn_of_lost_file(situation)
    warnings += warn_of_nodes_left(situation)
    warnings += new_nodes.warn_of_addresses(situation)
    warnings += endpoint_checks.warn_of_clouds(situation)
    warnings += endpoint_checks.warn_of_proxies(situation)
    warnings += _eviction_warnings(situation) if "new settings" in situation.request.procedure.aspects else []
    warnings += warn_of_budget(situation) if "new settings" in situation.request.procedure.aspects else []
    warnings += warn_of_firewalls(situation) if situation.request.procedure.gives_steps else []
    warnings += warn_of_backends(situation)
    warnings += warn_of_forwarding(situation) if situation.request.procedure.gives_steps else []
    warnings += warn_of_metrics(situation) if situation.request.procedure.gives_steps else []
    warnings += package_checks.warn_of_upload_packages(situation) if situation.request.procedure.gives_steps else []
    warnings += warn_of_kept_budget(situation)
    warnings += warn_of_stale_caches(situation)
    warnings += dns_and_api.warn_of_dns_and_api(situation)
    warnings += warn_of_nodes(situation)
    warnings += warn_of_authorities(situation)
    warnings += warn_of_manifests(situation)
    warnings += machine_checks.warnings_of_machines(situation)
    for host in situation.control_planes:
        if host.state == "control_plane" and host.found and not host.found["api_ready"]:
            warnings.append(f"{host.host}: its API server is not ready ({host.found['api_problem'] or 'no reason given'}).")
    return warnings
