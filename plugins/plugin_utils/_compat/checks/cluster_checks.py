# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_checks had before it was split."""

from __future__ import annotations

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
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.cluster.kubeconfig_checks import check_kubeconfig
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.address_checks import (
    LARGEST_ROOM,
    NODE_PREFIX,
    check_addresses,
    check_families,
    check_networks,
    check_room,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.control_plane_checks import (
    DAY,
    ETCD_ELECTION_TIMEOUT,
    OF_FILES,
    SEEN_BY_PODS,
    YEAR,
    check_files,
    check_kubeadm_patches,
    check_leases,
    check_static_pods,
    check_validity,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.input_warnings import (
    CHOICES,
    DEFAULTS,
    HOST_DEFAULTS,
    OF_OTHERS,
    check_variables,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.kubelet_checks import (
    check_component_configs,
    check_feature_gates,
    check_kernel_defaults,
    check_kubelet_certificates,
    check_kubelet_config,
    check_marks,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.inventory.pod_network_checks import (
    check_calico,
    check_kube_proxy,
    check_pod_network,
    check_pools,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.host_checks import (
    ARCHITECTURES,
    DEBIAN_LIKE,
    EL,
    EL_MAJORS,
    SYSTEMS,
    check_groups,
    check_names,
    check_reached,
    check_systems,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.machines.software_checks import (
    OLDEST_CONTAINERD,
    check_bundle,
    check_containerd,
    check_repository,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.check_order import CHECKS, OF_ENDPOINT_TYPE, problems_of, together, warnings_of

__all__ = [
    "ARCHITECTURES",
    "CHECKS",
    "CHOICES",
    "DAY",
    "DEBIAN_LIKE",
    "DEFAULTS",
    "EL",
    "EL_MAJORS",
    "ETCD_ELECTION_TIMEOUT",
    "HOST_DEFAULTS",
    "LARGEST_ROOM",
    "NODE_PREFIX",
    "OF_ENDPOINT_TYPE",
    "OF_FILES",
    "OF_OTHERS",
    "OLDEST_CONTAINERD",
    "SEEN_BY_PODS",
    "SYSTEMS",
    "YEAR",
    "check_addresses",
    "check_bundle",
    "check_calico",
    "check_changes",
    "check_clusters",
    "check_component_configs",
    "check_containerd",
    "check_families",
    "check_feature_gates",
    "check_files",
    "check_first_init",
    "check_groups",
    "check_kernel_defaults",
    "check_kube_proxy",
    "check_kubeadm_patches",
    "check_kubeconfig",
    "check_kubelet_certificates",
    "check_kubelet_config",
    "check_leases",
    "check_marks",
    "check_names",
    "check_networks",
    "check_outside_etcd",
    "check_pod_network",
    "check_pools",
    "check_reached",
    "check_read_files",
    "check_registered",
    "check_repository",
    "check_room",
    "check_serving",
    "check_static_pods",
    "check_systems",
    "check_there",
    "check_unfinished",
    "check_validity",
    "check_variables",
    "check_version",
    "problems_of",
    "together",
    "warnings_of",
]
