# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What has to be asked of a host so that a plan can be made: what some of the inputs make worth asking, before all of them are checked."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._cloud import kubelets
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.host_needs import wanted_modules
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import read_inputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.node_files import external_etcd_files, named_files
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.procedure import Procedure
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.registry import PROCEDURES

# The inputs that count here.
NAMES = tuple(
    PREFIX + name
    for name in (
        "endpoint_name endpoint_address endpoint_type containerd_source kernel_modules sysctls kubelet_config kubeadm_config "
        "kube_proxy_config pod_network calico_encapsulation endpoint_second_address reserve_resources forwarded_ports forwarded_addresses "
        "cloud_controller provider_id kubeadm_node_config"
    ).split()
)


def questions(variables: Mapping[str, Any], procedure: str, host: str = "", words: Mapping[str, str] | None = None) -> dict[str, Any]:
    """The arguments of module `node_info` for a procedure, out of the variables of a host by these names.

    words: the procedure's own variables that are set.

    An input that is refused stands at its default here; it is the plan that says so, for all hosts at once.
    """
    read = read_inputs({"": variables})
    inputs, sysctls = read.cluster, read.hosts[""].sysctls
    row = PROCEDURES.get(procedure) or Procedure(procedure, "", frozenset())
    joins = row.gives_steps
    named = {*(file.path for file in named_files(inputs, read.hosts[""])), *external_etcd_files(inputs).values()}
    needs_address = joins or "new endpoint" in row.aspects
    files = sorted(named) if "building" in row.aspects or row.replaces_packages else []
    return {
        **({"sysctls": sorted(sysctls)} if sysctls else {}),
        **({"files": files} if files else {}),
        "containerd_candidate": inputs.containerd_source == "distribution",
        "resolve": inputs.endpoint_name if inputs.endpoint_name and as_address(inputs.endpoint_name) is None else None,
        # Whoever writes the address has no need for the name in DNS.
        "ask_dns": not inputs.endpoint_address,
        "reboot_hint": False,
        "upgrade": False,
        "kernel_modules": wanted_modules(inputs, read.hosts[""]) if joins else [],
        "unused_address": (needs_address and ENDPOINT_TYPES[inputs.endpoint_type].floating and inputs.endpoint_address) or None,
        **({"unused_second_address": inputs.endpoint_second_address} if inputs.endpoint_second_address and needs_address else {}),
        **({"unused_addresses": inputs.forwarded_addresses} if inputs.forwarded_addresses and "building" in row.aspects else {}),
        "snapshot": None,
        "etcd_revision": False,
        **row.questions(host, words or {}),
    }


def needs_pod_demands(variables: Mapping[str, Any], procedure: str) -> bool:
    """Whether the requests and tolerations of all pods are worth reading. Only `reconfigure` gives a member the default reservations."""
    aspects = PROCEDURES[procedure].aspects if procedure in PROCEDURES else frozenset()
    if "requests" in aspects and variables.get("cluster_reserve_resources") is not None and read_inputs({"": variables}).cluster.reserve_resources:
        return True
    return not aspects.isdisjoint({"new settings", "tolerations"})


def has_cloud(variables: Mapping[str, Any]) -> bool:
    """Whether the Nodes' provider IDs are worth reading."""
    read = read_inputs({"": variables})
    return kubelets.is_external(read.cluster, read.hosts[""]) or bool(read.hosts[""].provider_id)


def claimed_ports(variables: Mapping[str, Any], procedure: str) -> list[int]:
    """The forwarded ports, if the procedure has to know which pods and Services have them."""
    aspects = PROCEDURES[procedure].aspects if procedure in PROCEDURES else frozenset()
    if not variables.get("cluster_forwarded_ports") or "building" not in aspects or "restoring" in aspects:
        return []
    return [item["port"] for item in read_inputs({"": variables}).cluster.forwarded_ports]
