# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All checks and warnings of a plan, in the order in which they are printed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.cluster.change_checks import check_changes, check_read_files, check_version
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.cluster.membership_checks import (
    check_clusters,
    check_first_init,
    check_outside_etcd,
    check_registered,
    check_serving,
    check_there,
    check_unfinished,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory import encryption_checks, endpoint_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.address_checks import check_addresses, check_families, check_networks, check_room
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.control_plane_checks import (
    check_files,
    check_kubeadm_patches,
    check_kubeconfig,
    check_leases,
    check_static_pods,
    check_validity,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.input_warnings import _eviction_warnings, _input_warnings, check_variables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.kubelet_checks import (
    check_component_configs,
    check_feature_gates,
    check_kernel_defaults,
    check_kubelet_certificates,
    check_kubelet_config,
    check_marks,
    check_removed_flags,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.pod_network_checks import (
    check_calico,
    check_kube_proxy,
    check_pod_network,
    check_pools,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines import machine_checks, new_nodes, package_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.host_checks import check_names, check_reached, check_systems
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.software_checks import (
    OLDEST_CONTAINERD,
    check_bundle,
    check_containerd,
    check_repository,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits import procedure_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.etcd_topology import is_wasteful
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures import removal_checks, snapshot_checks, upgrade_checks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.procedures import RECONFIGURE, RESTORE, SITE, UPGRADE, Aspect, refused_words
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.removal import dead_members, remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._render.firewall_rules import check_firewall, warn_of_firewalls

# In the order of a message that has several.
CHECKS: tuple[tuple[Aspect, Callable[[Situation], Iterator[Problem]]], ...] = (
    ("reached", check_reached),
    ("description", check_variables),
    ("machines", check_systems),
    ("machines", machine_checks.check_machines),
    ("machines", machine_checks.check_clocks),
    ("description", check_names),
    ("description", endpoint_checks.check_endpoint),
    ("building", endpoint_checks.check_statistics_password),
    ("removing", endpoint_checks.check_statistics_password),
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
    ("machines", machine_checks.check_unused_address),
    ("description", endpoint_checks.check_failover),
    ("description", endpoint_checks.check_endpoint_port),
    ("machines", endpoint_checks.check_ports),
    ("machines", endpoint_checks.check_other_proxies),
    ("machines", endpoint_checks.check_statistics),
    ("machines", machine_checks.check_sysctls),
    ("machines", machine_checks.check_kernel_modules),
    ("machines", check_containerd),
    ("machines", check_bundle),
    ("machines", check_repository),
    ("machines", package_checks.check_packages),
    ("building", check_pod_network),
    ("building", check_pools),
    ("building", check_firewall),
    ("building", check_kubeconfig),
    ("building", check_component_configs),
    ("building", check_feature_gates),
    ("building", check_removed_flags),
    ("building", check_static_pods),
    ("building", check_leases),
    ("building", check_validity),
    ("building", check_kube_proxy),
    ("building", check_marks),
    ("building", check_kubelet_config),
    ("building", check_kernel_defaults),
    ("building", check_kubelet_certificates),
    ("building", check_kubeadm_patches),
    ("building", check_files),
    ("building", machine_checks.check_named_files),
    ("one cluster", check_clusters),
    ("registered", check_registered),
    ("registered", check_outside_etcd),
    ("restoring", check_outside_etcd),
    ("building", check_first_init),
    ("building", check_unfinished),
    ("existing", check_there),
    ("serving", check_serving),
    ("building", removal_checks.check_members),
    ("building", check_version),
    ("building", upgrade_checks.check_etcd_tag),
    ("unchanged", check_changes),
    ("building", check_read_files),
    ("unchanged", check_calico),
    ("alone", procedure_checks.check_lease),
    ("walking", procedure_checks.check_words),
    ("archiving", procedure_checks.check_words),
    ("archiving", snapshot_checks.check_archiving),
    ("restoring", procedure_checks.check_words),
    ("restoring", snapshot_checks.check_restoration),
    ("walking", procedure_checks.check_nodes_serve),
    ("removing", removal_checks.check_removed_names),
    ("removing", removal_checks.check_removed_hosts),
    ("removing", removal_checks.check_last_control_plane),
    ("removing", removal_checks.check_quorum),
    ("removing", removal_checks.check_endpoint_without),
    ("resetting", procedure_checks.check_words),
    ("resetting", removal_checks.check_reset),
    ("upgrading", upgrade_checks.check_upgrade_path),
    ("upgrading", upgrade_checks.check_upgrade_hosts),
    ("upgrading", upgrade_checks.check_upgrade_health),
    ("upgrading", upgrade_checks.check_upgrade_budgets),
    ("upgrading", upgrade_checks.check_upgrade_etcd),
    ("upgrading", upgrade_checks.check_upgrade_settings),
    ("upgrading", upgrade_checks.check_upgrade_gates),
    ("upgrading", check_removed_flags),
    ("upgrading", upgrade_checks.check_upgrade_apis),
    ("upgrading", upgrade_checks.check_upgrade_calico),
    ("upgrading", upgrade_checks.check_upgrade_room),
    ("certificates", procedure_checks.check_authorities),
    ("encrypting", encryption_checks.check_encryption_inputs),
    ("encrypting", encryption_checks.check_encryption_keys),
    ("encrypting", encryption_checks.check_own_file),
    ("rotating", procedure_checks.check_words),
    ("rotating", encryption_checks.check_rotation),
)

# What has no meaning where the endpoint's type was refused.
OF_ENDPOINT_TYPE = (
    endpoint_checks.check_statistics_password,
    endpoint_checks.check_balancer,
    endpoint_checks.check_proxies,
    endpoint_checks.check_virtual_ip,
    endpoint_checks.check_failover,
    endpoint_checks.check_endpoint_port,
    endpoint_checks.check_ports,
    endpoint_checks.check_statistics,
)


def problems_of(situation: Situation) -> list[Problem]:
    """Everything that must not be, as far as it concerns the procedure."""
    procedure = situation.request.procedure
    moot = OF_ENDPOINT_TYPE if "cluster_endpoint_type" in situation.refused_inputs else ()
    found = (problem for aspect, check in CHECKS if aspect in procedure.aspects and check not in moot for problem in check(situation))
    # New machines tend to have a fault in common; of a node that is in service each is a case of its own.
    everywhere = f" of {listed(host.host for host in situation.nodes)}"
    shorter = (problem._replace(subject=problem.subject.removesuffix(everywhere)) for problem in found)
    return [*refused_words(procedure, situation.request.said), *(together(shorter) if procedure.gives_steps else shorter)]


def together(problems: Iterable[Problem]) -> list[Problem]:
    """Each problem once, with all hosts that have it."""
    subjects: dict[tuple[str, str], list[str]] = {}
    for problem in problems:
        subjects.setdefault((problem.wrong, problem.write), []).append(problem.subject)
    return [Problem(listed(names), *text) for text, names in subjects.items()]


def warnings_of(situation: Situation) -> list[str]:
    """What is allowed and yet worth knowing, of a situation without problems."""
    warnings = list(_input_warnings(situation))
    count = len(situation.etcd_members)
    if is_wasteful(count):
        warnings.append(f"There are {count} hosts in {situation.etcd.group}, which tolerate no more failures than {count - 1}; an odd number is better.")
    if situation.inputs.allow_old_containerd and situation.kubernetes_minor in OLDEST_CONTAINERD:
        warnings.append("cluster_allow_old_containerd is set: upstream supports this Kubernetes with containerd 2.0 and later only.")
    if situation.request.procedure is RESTORE and situation.request.restoration is None:
        warnings.append(
            "An earlier run has restored this cluster, and this one goes on with its work, whatever -e restore names. To replace the cluster by another "
            f"snapshot, run again when this run has ended, with -e restore_over={situation.inputs.name}."
        )
    if situation.upgrade_under_way and situation.request.procedure is SITE:
        warnings.append(
            f"An upgrade to {situation.configured_version} is under way, and not every node has it: `ansible-playbook {UPGRADE.playbook}` ends it. "
            "Nodes that join until then get the version that the control plane has, the others are left as they are."
        )
    dead = dead_members(situation) if situation.request.procedure is SITE else []
    known = {name for host in situation.hosts.values() for name in (host.host, host.name)} | set(dead)
    living = situation.request.cluster
    left_out = [node["name"] for node in living["nodes"] if node["name"] not in known] if living and situation.request.procedure is SITE else []
    if left_out:
        warnings.append(
            f"{listed(left_out)}: in the cluster, and not in the inventory, which changes nothing there. Write it into the inventory, or take it out of the "
            f"cluster by `{remove_command(left_out)}`."
        )
    if dead:
        warnings.append(f"etcd counts on {listed(dead)}, which does not answer: if the machine is gone, run `{remove_command(dead)}`.")
    warnings += procedure_checks.warn_of_nodes_left(situation)
    warnings += new_nodes.warn_of_addresses(situation)
    warnings += endpoint_checks.warn_of_clouds(situation)
    warnings += endpoint_checks.warn_of_proxies(situation)
    warnings += _eviction_warnings(situation) if situation.request.procedure is RECONFIGURE else []
    warnings += warn_of_firewalls(situation) if situation.request.procedure.gives_steps else []
    warnings += machine_checks.warnings_of_machines(situation)
    for host in situation.control_planes:
        if host.state == "control_plane" and host.found and not host.found["api_ready"]:
            warnings.append(f"{host.host}: its API server is not ready ({host.found['api_problem'] or 'no reason given'}).")
    return warnings
