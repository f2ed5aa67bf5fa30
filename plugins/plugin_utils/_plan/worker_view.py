# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A worker's own part of the plan and of its facts, as far as tasks/site/compared.yml reads them.

What identifies the worker is replaced by placeholders. Most workers then have the same view, and the task files are evaluated once for all of them.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

# No name in an inventory has a NUL character.
MARK = "\0"
HOST = f"{MARK}host{MARK}"

# Of the plan: what is the same for all hosts, mappings by host, and lists of hosts.
COMMON = (
    "backends ca_certificate containerd endpoint firewall.peers forwarding http_proxy initialise inputs kubeadm metrics.networks primary proxy_ports "
    "proxy_timings restore retention vrrp"
).split()
BY_HOST = "etcd_hosts firewall.openings firewall.ssh_ports package_managers".split()
HOST_LISTS = "reporters unnamed".split()
# Of the worker's entry in plan.nodes, and of node_info's result.
NODE = (
    "bundle_path control_plane endpoint_address existing_programs existing_runtime files inputs.containerd_config inputs.swap keeps_containerd "
    "left_to_upgrade modules_to_load packages patches runs_etcd sandbox_image step sysctls version"
).split()
FACTS = (
    "condition.missing_programs containerd etcd.address forwarder heartbeats.budget kubeadm kubelet.version patches programs renewal.installed "
    "snapshots.scheduled state system"
).split()
# Tasks only pass these on.
IDENTITY = ("hosts_entries", "init_configuration")


class WorkerView(NamedTuple):
    """Variables by their paths, and the value of each placeholder in them."""

    values: dict[str, Any]
    identity: dict[str, Any]


def _picked(source: Mapping[str, Any], paths: list[str], prefix: str = "") -> dict[str, Any]:
    picked = {}
    for path in paths:
        parent, _dot, name = path.rpartition(".")
        if name in (mapping := source.get(parent, {}) if parent else source):
            picked[prefix + path] = mapping[name]
    return picked


def worker_view(plan: Mapping[str, Any], host: str, found: Mapping[str, Any]) -> WorkerView | None:
    """None for a host that is not only a worker. Its own HAProxy does not count, but a part in VRRP does."""
    node, proxy = plan["nodes"].get(host), plan["proxies"].get(host)
    if node is None or node["control_plane"] or (proxy and plan["endpoint"]["floating"]):
        return None
    identity: dict[str, Any] = {HOST: host}

    def placeholder(source: Mapping[str, Any], name: str) -> str:
        identity[f"{MARK}{name}{MARK}"] = source[name]
        return f"{MARK}{name}{MARK}"

    shared = _picked(proxy or {}, ["listen_address", "bundle_path", "further_binds"])
    own_proxy = {HOST: {**shared, "statistics_address": proxy["statistics_address"] and placeholder(proxy, "statistics_address")}} if proxy else {}
    values = {
        **{path: {HOST: by_host[host]} if host in by_host else {} for path, by_host in _picked(plan, BY_HOST, "plan.").items()},
        **{path: [HOST] if host in hosts else [] for path, hosts in _picked(plan, HOST_LISTS, "plan.").items()},
        "plan.proxies": own_proxy,
        "plan.metrics.addresses": {HOST: placeholder(node, "address")},
        "ways": plan["ways"].get(host, []),
        **_picked(node, NODE, "node."),
        **{f"node.{name}": placeholder(node, name) for name in IDENTITY},
        **_picked(found, FACTS, "found.node."),
    }
    return WorkerView(values, identity)


def variables_of(view: WorkerView, plan: Mapping[str, Any]) -> dict[str, Any]:
    """The variables that the plays of site.yml define, for any worker with this view."""
    variables: dict[str, Any] = {"inventory_hostname": HOST}
    for path, value in {**_picked(plan, COMMON, "plan."), **view.values}.items():
        *parents, name = path.split(".")
        mapping = variables
        for parent in parents:
            mapping = mapping.setdefault(parent, {})
        mapping[name] = value
    variables["plan"]["nodes"] = {HOST: variables["node"]}
    return variables


def filled_in(value: Any, identity: Mapping[str, Any]) -> Any:
    """Replace the placeholders in the arguments of a module."""
    if isinstance(value, dict):
        return {key: filled_in(item, identity) for key, item in value.items()}
    if isinstance(value, list):
        return [filled_in(item, identity) for item in value]
    if not isinstance(value, str) or MARK not in value:
        return value
    if value in identity:
        return identity[value]
    for placeholder, own in identity.items():
        value = value.replace(placeholder, str(own))
    return value
