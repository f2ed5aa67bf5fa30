# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables that playbooks do not read, although a user may think so: those of the roles, those of other tools, and misspelt ones."""

from __future__ import annotations

import difflib
import functools
import re
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.input_kinds import texts
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import INPUT_NAMES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import OTHER_WORDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX

# Variables of this collection's roles, by the input that playbooks give them. Inputs without `cluster_`.
OF_ROLES = {
    "balancer_check": "balancer_test_check",
    "balancer_test": "balancer_test_on_failure",
    "balancer_wait": "balancer_test_wait",
    "bundle_path": "kubernetes_bundle_path containerd_bundle_path",
    "calico_backend": "calico_backend",
    "calico_encapsulation": "calico_encapsulation",
    "calico_image_registry": "calico_image_registry",
    "calico_manifest": "calico_manifest",
    "calico_mtu": "calico_mtu",
    "calico_version": "calico_version",
    "cgroup_driver": "containerd_systemd_cgroup",
    "containerd_config": "containerd_config",
    "containerd_repository_key_url": "containerd_repository_key_url",
    "containerd_repository_url": "containerd_repository_url",
    "containerd_source": "containerd_source",
    "containerd_version": "containerd_version",
    "drain_job_timeout": "node_maintenance_job_timeout",
    "drain_replace_first": "node_maintenance_replace_first node_maintenance_fall_back",
    "drain_timeout": "node_maintenance_drain_timeout",
    "endpoint_address": "endpoint_address haproxy_virtual_address keepalived_vip",
    "endpoint_second_address": "keepalived_second_vip",
    "endpoint_name": "endpoint_name balancer_test_name",
    "endpoint_port": "haproxy_port",
    "orderly_shutdown": "orderly_shutdown_enabled node_maintenance_leave_balancers",
    "certificate_authorities": "kubeadm_init_authorities",
    "fetch_kubeconfig_to": "kubeadm_init_fetch_kubeconfig_to",
    "firewall": "firewall_kind",
    "forwarded_addresses": (
        "haproxy_forwarded_addresses haproxy_forwarded_exclusive keepalived_further_addresses port_forwarder_addresses port_forwarder_exclusive"
    ),
    "forwarded_max_connections": "haproxy_forwarded_max_connections port_forwarder_max_connections",
    "forwarded_ports": "haproxy_forwarded_ports port_forwarder_ports",
    "files": "control_plane_files_list",
    "image_repository": "kubernetes_image_repository",
    "http_proxy": "containerd_http_proxy",
    "https_proxy": "containerd_https_proxy",
    "install_source": "kubernetes_source",
    "kernel_modules": "node_kernel_modules",
    "kube_proxy_config": "kubeadm_init_kube_proxy_configuration",
    "kubeadm_config": "kubeadm_init_cluster_configuration",
    "kubeadm_node_config": "kubeadm_init_configuration control_plane_join_configuration worker_join_configuration",
    "kubeadm_patches": "kubeadm_patches_files",
    "kubelet_config": "kubeadm_init_kubelet_configuration",
    "kubelet_serving_certificates": "kubelet_certificates_state",
    "kubernetes_version": "kubernetes_version",
    "metrics_networks": "metrics_networks",
    "no_proxy": "containerd_no_proxy",
    "pod_network_manifests": "manifests_sources",
    "pod_network_timeout": "manifests_timeout calico_timeout",
    "pod_network_workloads": "manifests_workloads",
    "pod_subnets": "calico_pod_subnets node_reset_pod_subnets",
    "proxy_check_certificate": "haproxy_check_certificate health_reporter_check_certificate",
    "proxy_check_interval": "haproxy_check_interval health_reporter_check_interval",
    "proxy_check_timeout": "haproxy_check_timeout health_reporter_check_timeout",
    "proxy_connect_timeout": "haproxy_connect_timeout",
    "proxy_dead_fall": "haproxy_dead_fall",
    "proxy_dead_interval": "haproxy_dead_interval",
    "proxy_dead_timeout": "haproxy_dead_timeout",
    "proxy_maxconn": "haproxy_maxconn",
    "registry_mirrors": "containerd_registry_mirrors",
    "repository_key_url": "kubernetes_repository_key_url",
    "repository_url": "kubernetes_repository_url",
    "restrict_oom_score_adj": "containerd_restrict_oom_score_adj",
    "renewal_schedule": "renewal_timer_schedule",
    "snapshot_destination": "snapshot_uploads_destination",
    "snapshot_destination_keep": "snapshot_uploads_keep",
    "snapshot_keep": "etcd_snapshots_keep",
    "snapshot_recipients": "snapshot_uploads_recipients",
    "snapshot_schedule": "etcd_snapshots_schedule snapshot_uploads_schedule",
    "statistics_address": "haproxy_statistics_address",
    "statistics_certificate": "haproxy_statistics_certificate",
    "statistics_password": "haproxy_statistics_password",
    "statistics_user": "haproxy_statistics_user",
    "swap": "node_swap",
    "sysctls": "node_sysctls",
    "vrrp_advert_interval": "keepalived_advert_interval",
    "vrrp_interface": "keepalived_interface",
    "vrrp_router_id": "keepalived_router_id",
}
# Variables of other tools that can mean nothing but a cluster of Kubernetes: Kubespray's and k3s-ansible's sample inventories, the defaults of
# geerlingguy.kubernetes, and flags of kubeadm.
OF_OTHER_TOOLS = {
    "calico_encapsulation": "calico_ipip_mode calico_vxlan_mode",
    "encryption_keys": "kube_encrypt_secret_data",
    "endpoint_address": "kube_vip_address loadbalancer_apiserver apiserver_vip",
    "endpoint_name": "apiserver_loadbalancer_domain_name apiserver_endpoint control_plane_endpoint controlPlaneEndpoint",
    "endpoint_port": "kube_apiserver_port loadbalancer_apiserver_port",
    "extra_sans": "supplementary_addresses_in_ssl_keys apiserver_cert_extra_sans",
    "fetch_kubeconfig_to": "kubeconfig_localhost",
    "image_repository": "kube_image_repo",
    "kube_proxy_config": "kube_proxy_mode kubernetes_config_kube_proxy_configuration",
    "kubeadm_config": "kubernetes_config_cluster_configuration",
    "kubelet_config": "kubelet_max_pods kubernetes_config_kubelet_configuration kubernetes_kubelet_extra_args",
    "kubernetes_version": "kube_version k8s_version k3s_version kubeadm_version kubernetes_version_kubeadm kubernetesVersion",
    "node_address": "kubernetes_apiserver_advertise_address apiserver_advertise_address",
    "node_labels": "node_labels",
    "node_taints": "node_taints",
    "pod_network": "kube_network_plugin",
    "pod_subnets": "kube_pods_subnet kubernetes_pod_network kubernetes_pod_subnet k8s_pod_cidr pod_network_cidr podSubnet pod_subnet",
    "registry_mirrors": "containerd_registries_mirrors",
    "service_subnets": "kube_service_addresses kube_service_subnets k8s_service_cidr service_cluster_ip_range serviceSubnet service_subnet",
}


def _by_name(table: Mapping[str, str]) -> dict[str, str]:
    return {name: PREFIX + meant for meant, names in table.items() for name in names.split()}


GIVEN_TO_ROLES = _by_name(OF_ROLES)
# Inputs, and other words for them, of which `cluster_` was forgotten, where what is left can mean nothing but a cluster of Kubernetes.
_OF_A_CLUSTER = re.compile("(api_?server|containerd|k8s|kube|pods?|service|svc)[a-z0-9]*_.+")
WITHOUT_PREFIX = {
    **{name: PREFIX + meant for meant, names in OTHER_WORDS.items() for name in names.split() if _OF_A_CLUSTER.fullmatch(name)},
    **{name.removeprefix(PREFIX): name for name in INPUT_NAMES if _OF_A_CLUSTER.fullmatch(name.removeprefix(PREFIX))},
}
MEANT = {**WITHOUT_PREFIX, **_by_name(OF_OTHER_TOOLS), **GIVEN_TO_ROLES}


def _plain(name: str) -> str:
    return re.sub("[^a-z0-9]", "", name.lower())


_PLAIN_INPUTS = {_plain(name): name for name in INPUT_NAMES}


@functools.cache
def meant(name: str) -> str | None:
    """The input that a variable stands for in its user's mind; None for variables that are the user's own, and for inputs."""
    if name.startswith(PREFIX):
        return None
    # A slip in the prefix itself; whatever begins with it is an input or refused as one.
    misspelt = difflib.get_close_matches(name, INPUT_NAMES, n=1, cutoff=0.92) if name[:1] in "cClL" else []
    return MEANT.get(name) or _PLAIN_INPUTS.get(_plain(name)) or next(iter(misspelt), None)


def _line(value: Any) -> str:
    """A text, a number or a list of them as one text; empty for all else."""
    values = value if isinstance(value, list) else [value]
    return ",".join(map(str, values)) if all(isinstance(one, (str, int, float)) and not isinstance(one, bool) for one in values) else ""


def differs(value: Any, of_input: Any, choices: Collection[str] = ()) -> bool:
    """Whether a variable says something else than the input that it stands for.

    Not where it says the same in its own way, such as v1.37.2 or host and port, nor where nobody can tell, as of another tool's words for a choice.
    """
    shorter, longer = sorted((_line(value), _line(of_input)), key=len)
    if not shorter:
        return type(value) is type(of_input) and bool(value != of_input)
    return (not choices or value in choices) and not re.search(rf"(?<![\w.-])v?{re.escape(shorter.removeprefix('v'))}(?!\w)", longer)


def _said(name: str, words: Iterable[str]) -> str | None:
    """What a variable of the command line stands for, where nobody has other things in mind than this run: a procedure's word, or an input."""
    inputs = (PREFIX + meant for meant, names in OTHER_WORDS.items() if name in names.split())
    return next((word for word in words if word.endswith(f"_{name}")), None) or (f"{PREFIX}{name}" if f"{PREFIX}{name}" in INPUT_NAMES else next(inputs, None))


def unread(variables: Mapping[str, Any], said: Collection[str] = (), words: Collection[str] = ()) -> dict[str, str]:
    """The variables of a host that stand for an input and that no template uses, by the input's name; takes them as they are written.

    said: those of the command line. words: what a procedure takes there beside inputs.
    """
    others = {name: word for name in said if name not in words and not name.startswith(PREFIX) for word in [_said(name, words)] if word}
    found = {**others, **{name: input_name for name in variables for input_name in [meant(name)] if input_name}}
    if not found:
        return {}
    templates = "\n".join(text for value in variables.values() for text in texts(value) if "{{" in text or "{%" in text)
    return {name: input_name for name, input_name in found.items() if not re.search(rf"\b{re.escape(name)}\b", templates)}
