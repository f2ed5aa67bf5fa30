# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Variables that have no effect, and inputs that are allowed and probably a mistake."""

from __future__ import annotations

import ipaddress
from collections.abc import Callable, Iterator
from dataclasses import fields

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import REQUIRES
from ansible_collections.quorum.kubeadm.plugins.module_utils._kubeadm.kubeadm_render import taint_kind, taint_text
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons import calico_manifest
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.pod_network_chart import is_chart
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.lists import indexed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._bundle.bundle_packages import has_packages
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._host.address_checks import _flags, _part_of_node
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import DEFINITIONS, ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.input_reading import normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.option import PREFIX
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.other_variables import MEANT, differs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation


def check_variables(situation: Situation) -> Iterator[Problem]:
    for name, meant in situation.unread.items():
        if name in situation.request.said:
            yield Problem(f"-e {name}", "is not an input, and has no effect", f"write -e {meant}")
            continue
        known = name in MEANT
        yield Problem(name, "is not an input, and has no effect", f"write {meant}; if another tool needs {name}, set both" if known else f"write {meant}")


# Inputs that have an effect beside a value of another one alone.
OF_OTHERS: dict[str, tuple[Callable[[Situation], bool], str]] = {
    "cluster_endpoint_type: vip": (
        lambda situation: situation.endpoint_type.floating,
        "vrrp_router_id vrrp_advert_interval vrrp_interface failover_budget",
    ),
    "cluster_endpoint_type: vip or node_local": (
        lambda situation: bool(situation.proxies),
        "proxy_maxconn proxy_check_interval proxy_check_timeout proxy_dead_interval proxy_dead_timeout proxy_dead_fall proxy_connect_timeout "
        "statistics_user statistics_certificate statistics_address",
    ),
    "cluster_statistics_password": (
        lambda situation: bool(situation.inputs.statistics_password) or not situation.proxies,
        "statistics_user statistics_certificate statistics_address",
    ),
    "cluster_endpoint_type: vip or node_local, or a load balancer with health reporters": (
        lambda situation: bool(situation.proxies) or situation.inputs.balancer_has_reporters,
        "proxy_check_certificate",
    ),
    "cluster_firewall: nftables, firewalld or ufw": (lambda situation: situation.inputs.firewall != "none", "firewall_ports"),
    "cluster_http_proxy": (lambda situation: bool(situation.inputs.http_proxy or situation.inputs.https_proxy), "no_proxy"),
    "cluster_endpoint_type: load_balancer": (lambda situation: situation.endpoint_type.balanced, "balancer_check balancer_wait"),
    "cluster_pod_network: manifests": (lambda situation: situation.inputs.pod_network == "manifests", "pod_network_manifests pod_network_workloads"),
    "cluster_pod_network: calico": (
        lambda situation: situation.inputs.pod_network == "calico",
        "calico_version calico_manifest calico_encapsulation calico_backend calico_image_registry calico_mtu",
    ),
    "cluster_pod_network: cilium or flannel": (
        lambda situation: is_chart(situation.inputs),
        "pod_network_version pod_network_values pod_network_chart pod_network_image_registry",
    ),
    "cluster_audit_log: true": (lambda situation: situation.inputs.audit_log, "audit_policy"),
    "cluster_install_source: bundle": (lambda situation: situation.uses_bundle or has_packages(situation.bundle_path(situation.version)), "bundle_path"),
    "cluster_install_source: packages": (lambda situation: situation.inputs.install_source == "packages", "repository_url repository_key_url"),
    "cluster_firewall: nftables": (lambda situation: situation.inputs.firewall == "nftables", "firewall_default"),
    "cluster_containerd_source: repository": (
        lambda situation: situation.containerd_source == "repository",
        "containerd_repository_url containerd_repository_key_url",
    ),
}
DEFAULTS = {definition.name: definition.metadata["default"] for definition in fields(ClusterInputs)}
HOST_DEFAULTS = {definition.name: definition.metadata["default"] for definition in fields(HostInputs)}


def _is_set(situation: Situation, name: str) -> bool:
    """Whether an input has another value than its default, for the cluster or for a host."""
    if name in DEFAULTS:
        return bool(getattr(situation.inputs, name) != DEFAULTS[name])
    return any(getattr(host.inputs, name) != HOST_DEFAULTS[name] for host in situation.hosts.values())


def _room_for_pods(situation: Situation) -> Iterator[str]:
    """A new cluster on which no usual pod would run: kubeadm keeps them away from control planes."""
    wanted = {host.host: [taint.rpartition(":")[2] for taint in host.inputs.node_taints if not node_marks.is_passing(taint)] for host in situation.nodes}
    for host in situation.control_planes:
        own = host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("taints")
        wanted[host.host] += ["NoSchedule"] if own is None else [taint["effect"] for taint in own]
    if all({"NoSchedule", "NoExecute"} & set(effects) for effects in wanted.values()):
        workers = [host.host for host in situation.nodes if not host.control_plane]
        if workers:
            yield (
                f"cluster_node_taints: every node has a taint, so pods without a toleration cannot be scheduled. "
                f"Leave one node untainted, such as {workers[0]}."
            )
        else:
            yield "workers: is empty, and control planes run only system pods. Add workers, or list the control planes in workers too."


def _partly_set(situation: Situation) -> Iterator[str]:
    """Inputs of the whole cluster that a part of the hosts has: what was meant for these alone counts for all."""
    parts: dict[tuple[str, ...], list[str]] = {}
    for definition in fields(ClusterInputs):
        name = PREFIX + definition.name
        having = tuple(host for host, values in situation.request.variables.items() if values.get(name) is not None)
        # Whoever keeps them with the control planes, or with the proxies, means the cluster.
        if having and not any({host.host for host in hosts} <= set(having) for hosts in (situation.control_planes, situation.proxies) if hosts):
            parts.setdefault(having, []).append(name)
    for having, names in parts.items():
        yield f"{listed(names)}: set for {listed(having)} only, but applies to the whole cluster. Set it for all hosts, or leave it out."


def _overruled(situation: Situation) -> Iterator[str]:
    """Variables that stand for an input in their user's mind, beside that input; their values may be secrets."""
    for name, meant in situation.request.unread.items():
        # A word of a procedure has no definition.
        definition = DEFINITIONS.get(meant)
        pairs = [(values.get(name), values.get(meant)) for values in situation.request.variables.values()]
        read = [(normalized(definition, other), normalized(definition, value)) for other, value in pairs] if definition else pairs
        if any(differs(other, value, definition.metadata["choices"] if definition else ()) for other, value in read):
            yield f"{name}: differs from {meant}, and is ignored. Set {meant} to the intended value."


def _half_of_a_guide(situation: Situation) -> Iterator[str]:
    """What guides for hardening say, without the second half of it: a policy for the log, and somebody who signs the kubelets' certificates."""
    flags = _flags(situation.inputs.kubeadm_config.get("apiServer", {}))
    if "audit-log-path" in flags and "audit-policy-file" not in flags and not situation.inputs.audit_log:
        yield "cluster_kubeadm_config: has the flag audit-log-path without a policy, so that nothing is logged. Write cluster_audit_log: true instead."
    # Whoever has the settings already has seen to the other half.
    serving = [host.found["kubelet_serving"] for host in situation.nodes if host.found]
    configs = [host.inputs.kubelet_config for host in situation.nodes]
    lost = "`kubectl logs` and `kubectl exec` fail. Write cluster_kubelet_serving_certificates: true instead."
    if situation.inputs.kubelet_serving_certificates or any(one["requested"] or one["required"] for one in serving):
        return
    if any(config.get("serverTLSBootstrap") for config in configs):
        yield f"cluster_kubelet_config: has serverTLSBootstrap, and until the kubelets' certificate signing requests are approved, {lost}"
    elif REQUIRES in flags and not all(config.get("tlsCertFile") for config in configs):
        yield f"cluster_kubeadm_config: has the flag {REQUIRES}, and kubelets sign their own certificates: {lost}"


def _node_port_warnings(situation: Situation) -> Iterator[str]:
    """A Service gets any free port of the range, also one on which a process of the node listens, which then hears nothing any more."""
    flags = situation.inputs.kubeadm_config.get("apiServer", {}).get("extraArgs", [])
    for first, _dash, last in (flag["value"].partition("-") for flag in flags if flag["name"] == "service-node-port-range"):
        taken = {port.number for host in situation.nodes for port in situation.ports(host)} & set(range(int(first), int(last) + 1))
        if taken:
            yield (
                f"cluster_kubeadm_config: service-node-port-range {first}-{last} contains {listed(map(str, sorted(taken)))}, ports that the nodes use, "
                "which a Service could take over. Write a range without them."
            )


def _input_warnings(situation: Situation) -> Iterator[str]:
    """Inputs that do nothing beside others, and those of a new cluster that can never be changed and may be a slip."""
    inputs = situation.inputs
    for needed, (has_effect, names) in OF_OTHERS.items():
        idle = [PREFIX + name for name in names.split() if _is_set(situation, name)] if not has_effect(situation) else []
        if idle:
            yield f"{listed(idle)} {'has' if len(idle) == 1 else 'have'} no effect. Write {needed}, or leave {'it' if len(idle) == 1 else 'them'} out."
    untested = calico_manifest.untested(situation.calico_release, situation.version) if inputs.pod_network == "calico" else ""
    if untested:
        yield f"{untested}."
    yield from _overruled(situation)
    yield from _half_of_a_guide(situation)
    for key in (key for same in indexed(inputs.encryption_keys, lambda key: key["secret"]).values() for key in same[1:]):
        yield f"cluster_encryption_keys: {key['name']} has the same secret as another key. A new key needs a new secret."
    mode = inputs.kube_proxy_config.get("mode") or "iptables"
    for other in ("ipvs", "nftables"):
        if inputs.kube_proxy_config.get(other) and other != mode:
            yield f"cluster_kube_proxy_config: the fields of {other} have no effect, since the mode is {mode}. Leave them out, or write mode: {other}."
    if not situation.course.initialise:
        return
    yield from _partly_set(situation)
    yield from _room_for_pods(situation)
    if len(situation.proxies) == 1 and len(situation.control_planes) > 1:
        alone, others = situation.proxies[0].host, len(situation.control_planes)
        yield f"proxies: has only {alone}, a single point of failure for the {others} control planes. Add another host."
    if inputs.kube_proxy_config.get("mode") == "ipvs":
        # NewProxyServer in cmd/kube-proxy/app/server_linux.go.
        yield "cluster_kube_proxy_config: the mode ipvs is deprecated, and off by default from Kubernetes 1.40 on. Write mode: nftables."
    if inputs.failover_budget > 60:
        yield f"cluster_failover_budget: {inputs.failover_budget:g} are seconds. Is {inputs.failover_budget / 1000:g} meant?"
    for modules, hosts in grouped(situation.nodes, lambda host: tuple(host.inputs.kernel_modules)).items():
        defaults = HOST_DEFAULTS["kernel_modules"]
        if modules and set(defaults).isdisjoint(modules):
            yield (
                f"cluster_kernel_modules of {listed(hosts)}: {listed(modules)} would replace {listed(defaults)}, which Kubernetes needs. "
                f"Write [{', '.join([*defaults, *modules])}]."
            )
    yield from _node_port_warnings(situation)
    services = [network for name, network in situation.subnets if name == "cluster_service_subnets"]
    for text in dict.fromkeys(text for host in situation.nodes for text in host.inputs.kubelet_config.get("clusterDNS", [])):
        address = ipaddress.ip_address(text)
        # A cache on each node has an address that is valid there alone.
        of_api = any(address == network[1] for network in services)
        if services and not address.is_link_local and (of_api or not any(address in network for network in services)):
            own, what = services[0][10], "the API servers' Service" if of_api else f"no Service ({listed(map(str, services))})"
            yield f"cluster_kubelet_config: pods will ask {text}, which is {what}, for all names. Is {own} meant?"
    most = max((host.inputs.kubelet_config.get("maxPods", 110) for host in situation.nodes), default=0)
    for network in (network for name, network in situation.subnets if name == "cluster_pod_subnets"):
        room = 2 ** (network.max_prefixlen - _part_of_node(situation, network)[1])
        # Calico gives nodes as many addresses as they need.
        if room < most and inputs.pod_network != "calico":
            yield (
                f"cluster_kubelet_config: maxPods is {most}, and most pod networks have {room} addresses of {network} for a node. Write a lower number, or a "
                "smaller node-cidr-mask-size into controllerManager.extraArgs of cluster_kubeadm_config."
            )
    for name, network in situation.subnets:
        if network.is_global:
            yield f"{name}: {network} is a public range, which nodes and pods will be unable to reach. Did you mean a private one, such as 10.244.0.0/16?"
    if inputs.endpoint_name.endswith(f".{inputs.dns_domain}"):
        lost = f"pods will resolve only Services in {inputs.dns_domain}, and not {inputs.endpoint_name}"
        if inputs.dns_domain == "cluster.local":
            yield f"cluster_endpoint_name: {lost}. Write a name in another domain, such as api.example.org."
        else:
            yield f"cluster_dns_domain: {lost}. Use a domain that has no other names, such as cluster.local."


def _eviction_warnings(situation: Situation) -> Iterator[str]:
    """Taints that empty nodes which run pods."""
    living = situation.request.cluster
    there = {node["name"]: [taint_kind(taint_text(taint)) for taint in node["taints"]] for node in living["nodes"]} if living else {}
    evicting = [
        (taint, host.host)
        for host in situation.nodes
        for taint in host.inputs.node_taints
        if taint.endswith(":NoExecute") and host.name in there and taint_kind(taint) not in there[host.name] and not node_marks.is_passing(taint)
    ]
    for taint in dict.fromkeys(taint for taint, _host in evicting):
        yield (
            f"{listed(host for one, host in evicting if one == taint)}: the taint {taint} immediately evicts every pod there that does not tolerate it, "
            "whatever "
            "its PodDisruptionBudget says."
        )
