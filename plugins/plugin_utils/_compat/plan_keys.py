# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys that cluster_plan returned in release 0.1.0, derived from the current plan.

Only a task without the option `procedure`, which that release did not have, gets them: every host holds the plan, and Ansible prints a failure whole.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

Values = Mapping[str, Any]


def _picked(values: Values, names: str, prefix: str = "") -> dict[str, Any]:
    return {name: values[prefix + name] for name in names.split()}


def _node(node: Values) -> dict[str, Any]:
    flags = node["init_configuration"]["nodeRegistration"].get("kubeletExtraArgs", [])
    addresses = [address for flag in flags if flag["name"] == "node-ip" for address in flag["value"].split(",")]
    return {**node, "addresses": addresses, **_picked(node["inputs"], "swap kernel_modules")}


def _proxy(proxy: Values, vip: str, found: Values) -> dict[str, Any]:
    own = [one for interface in found.get("interfaces", []) if interface["name"] == proxy["interface"] for one in interface["addresses"]]
    return {**proxy, "vip_prefix": next((f"{vip}/{one['prefix']}" for one in own if one["address"] == proxy["address"]), "")}


def _kubeadm(plan: Values) -> dict[str, Any]:
    inputs, kubeadm = plan["inputs"], plan["kubeadm"]
    cluster = kubeadm["cluster_configuration"]
    return {
        **kubeadm,
        **_picked(inputs, "kubernetes_version dns_domain pod_subnets service_subnets image_repository fetch_kubeconfig_to"),
        "endpoint": plan["endpoint"]["host_port"],
        "cluster_name": inputs["name"],
        "cert_sans": cluster["apiServer"]["certSANs"],
        "etcd_extra_args": cluster.get("etcd", {}).get("local", {}).get("extraArgs", []),
        "kubelet_config": kubeadm["kubelet_configuration"],
        "kube_proxy_config": kubeadm["kube_proxy_configuration"],
        "ignore_preflight_errors": plan["nodes"][plan["primary"]]["init_configuration"]["nodeRegistration"].get("ignorePreflightErrors", []),
        "fetch_kubeconfig_server": plan["fetch_kubeconfig_server"],
    }


def _with_old_keys(plan: Values, found: Mapping[str, Values]) -> dict[str, Any]:
    inputs, primary = plan["inputs"], plan["nodes"][plan["primary"]]
    return {
        **plan,
        **_picked(inputs, "failover_budget proxy_maxconn"),
        "endpoint": {**plan["endpoint"], **_picked(inputs, "type name address", "endpoint_"), "vrrp": plan["endpoint"]["mover"] == "keepalived"},
        "balancer": {**plan["balancer"], "wait": inputs["balancer_wait"]},
        "nodes": {host: _node(node) for host, node in plan["nodes"].items()},
        "proxies": {host: _proxy(proxy, inputs["endpoint_address"], found.get(host, {})) for host, proxy in plan["proxies"].items()},
        "vrrp": {**plan["vrrp"], "advert_interval": inputs["vrrp_advert_interval"]},
        "statistics": {"port": plan["proxy_ports"]["statistics"], "user": inputs["statistics_user"]},
        "kubernetes": {
            **_picked(inputs, "repository_url repository_key_url image_repository"),
            "version": inputs["kubernetes_version"],
            "minor": inputs["kubernetes_version"].rpartition(".")[0],
            "source": inputs["install_source"],
            "bundle_path": primary["bundle_path"],
        },
        "containerd": {
            **plan["containerd"],
            **_picked(inputs, "repository_url repository_key_url", "containerd_"),
            **_picked(primary, "bundle_path sandbox_image"),
            "restrict_oom_score_adj": inputs["restrict_oom_score_adj"],
        },
        "kubeadm": _kubeadm(plan),
        "pod_network": {
            **_picked(inputs, "manifests workloads", "pod_network_"),
            "kind": inputs["pod_network"],
            "pod_subnets": inputs["pod_subnets"],
            "calico": {**_picked(inputs, "version encapsulation backend image_registry", "calico_"), "manifest": plan["calico_manifest"]},
        },
    }


def planned(arguments: Values, current: Values, found: Mapping[str, Values]) -> dict[str, Any]:
    """Return the plan for a task with these arguments; `found` is what node_info returned, by host."""
    return dict(current) if "procedure" in arguments else _with_old_keys(current, found)


def failed(arguments: Values, result: Values, problems: Iterable[Any]) -> dict[str, Any]:
    """Return the result of a refused plan for a task with these arguments."""
    return dict(result) if "procedure" in arguments else {**result, "problems": [problem._asdict() for problem in problems]}
