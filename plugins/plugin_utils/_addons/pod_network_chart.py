# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Helm release of a pod network: upstream's chart, with values that follow from the cluster."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.module_utils._node_loss.heartbeats import ping_environment
from ansible_collections.quorum.kubeadm.plugins.module_utils._repair.objects import catalogue
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_checks import is_remote, normalized
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._addons.chart_source import bundled, copies
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_address
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.families import families
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._kubeadm.kubeadm_documents import node_addresses
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node_loss.dns_and_api import is_turned_off
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation

Values = dict[str, Any]
# Pod Security exempts it, and the cluster's other DaemonSets are looked for there.
NAMESPACE = "kube-system"
# An address for documentation (RFC 5737), by which node_info finds the default route too. Nothing is sent to it.
BEYOND_THE_GATEWAY = "192.0.2.1"


def is_chart(inputs: ClusterInputs) -> bool:
    return inputs.pod_network in VALUES


def chart_bundle(situation: Situation) -> str:
    """The bundle that has Helm and charts; empty if Kubernetes comes from packages."""
    return situation.bundle_path(situation.version) if situation.inputs.install_source == "bundle" else ""


def without_kube_proxy(situation: Situation) -> bool:
    return is_turned_off(situation, catalogue.PROXY)


def _cilium(situation: Situation) -> Values:
    inputs, versions = situation.inputs, families(situation.inputs)
    registry = inputs.pod_network_image_registry

    def image(name: str) -> Values:
        # An image that was copied for one architecture has another digest than upstream's index.
        copied = {"useDigest": False, **({"repository": f"{registry}/cilium/{name}"} if registry else {})}
        return {"image": copied} if registry or chart_bundle(situation) else {}

    pings = [{"name": name, "value": value} for name, value in ping_environment(inputs.node_loss_budget or 0).items()]
    # Restarts the pods also if the endpoint's name stays and leads elsewhere.
    annotations = {"podAnnotations": {"quorum.kubeadm/endpoint": f"{inputs.endpoint_type} {inputs.endpoint_address}".strip()}}
    return {
        # Cilium's own pool would be 10.0.0.0/8.
        "ipam": {"mode": "kubernetes"},
        **{f"ipv{version}": {"enabled": version in versions} for version in (4, 6)},
        **({"underlayProtocol": "ipv6"} if versions == [6] else {}),
        # The chart refuses both together.
        **({} if "k8sServiceHostRef" in inputs.pod_network_values else {"k8sServiceHost": situation.endpoint_host}),
        "k8sServicePort": str(situation.endpoint_port),
        "kubeProxyReplacement": without_kube_proxy(situation),
        # Cilium balances Services itself, also beside kube-proxy, and ignores trafficDistribution without this.
        **({"loadBalancer": {"serviceTopology": True}} if inputs.dns_on_every_node else {}),
        **({"extraEnv": pings} if pings else {}),
        # Otherwise a changed value would wait for the next restart.
        "rollOutCiliumPods": True,
        **annotations,
        **image("cilium"),
        "operator": {"replicas": min(2, len(situation.nodes)), "rollOutPods": True, **annotations, **image("operator")},
        "envoy": {"rollOutPods": True, **image("cilium-envoy")},
        "certgen": image("certgen"),
        "nodeinit": image("startup-script"),
        "clustermesh": {"apiserver": image("clustermesh-apiserver")},
        "hubble": {"relay": image("hubble-relay"), "ui": {"backend": image("hubble-ui-backend"), "frontend": image("hubble-ui")}},
    }


def flannel_default(situation: Situation, host: Host) -> str | None:
    """The interface of a host's default route; that of IPv4 if pods have IPv4 addresses."""
    default = as_address(host.found["default_address"] or "") if host.found else None
    if host.found is None or default is None:
        return None
    if default.version == min(families(situation.inputs), default=4):
        return host.found["default_interface"]
    # The facts have the address of IPv6's default route only where IPv4 has none.
    return next((route["interface"] for route in host.found["routes"] if route["network"] == "::/0"), None) if default.version == 4 else None


def flannel_interfaces(situation: Situation) -> list[str]:
    """Of these, Flannel takes the first that a node has; without any, that of the default route. By the control planes, which every run sees."""
    seen = [(host.interface, flannel_default(situation, host)) for host in situation.control_planes if host.found and host.interface]
    return sorted({own for own, _default in seen}) if any(own != default for own, default in seen) else []


def _flannel_address_flags(situation: Situation) -> list[str]:
    """Given only an interface, Flannel prefers a permanent address to a leased one, and so the virtual IP to one from DHCP.

    It never takes a virtual IPv6 address, which keepalived marks as deprecated.
    """
    names = flannel_interfaces(situation)
    if not names:
        # The route's source address. Unlike Flannel's default, this needs no IPv6 default route in a dual-stack cluster.
        return [f"--iface-can-reach={BEYOND_THE_GATEWAY}"] if 4 in families(situation.inputs) else []
    floats = 4 in situation.virtual_ips or any(":" not in address for address in situation.inputs.forwarded_addresses)
    holders = [host for host in situation.nodes if situation.is_proxy(host)] if floats else []
    addresses = sorted(address for host in holders for address in node_addresses(host, situation) if ":" not in address)
    return [f"--iface={one}" for one in (*addresses, *names)]


def _flannel(situation: Situation) -> Values:
    inputs = situation.inputs
    subnets, registry = dict(zip(families(inputs), inputs.pod_subnets)), inputs.pod_network_image_registry
    images = {"image": {"repository": f"{registry}/flannel-io/flannel"}, "flannel_cni": {"image": {"repository": f"{registry}/flannel-io/flannel-cni-plugin"}}}
    # The daemon reads its ConfigMap once, and the chart has no annotations for its pods. So this, beside the chart's own tolerations, restarts them.
    values = hashlib.sha256(json.dumps(json.loads(json.dumps(inputs.pod_network_values)), sort_keys=True).encode()).hexdigest()[:8]
    tolerations = [*({"effect": effect, "operator": "Exists"} for effect in ("NoExecute", "NoSchedule")), {"key": f"quorum.kubeadm/values-{values}"}]
    return {
        "podCidr": subnets.get(4, ""),
        "podCidrv6": subnets.get(6, ""),
        "flannel": {
            "args": ["--ip-masq", "--kube-subnet-mgr", *_flannel_address_flags(situation)],
            "tolerations": tolerations,
            **(images if registry else {}),
        },
    }


VALUES: dict[str, Callable[[Situation], Values]] = {"cilium": _cilium, "flannel": _flannel}


def release(situation: Situation) -> dict[str, Any] | None:
    """As an item of cluster_charts, without the user's values and login, which may be secret. None for a pod network without a chart."""
    inputs, name = situation.inputs, situation.inputs.pod_network
    if not is_chart(inputs):
        return None
    row = POD_NETWORKS[name]
    given = {key: value for key, value in inputs.pod_network_chart.items() if key in ("chart", "repository") and value}
    bundle, upstream = chart_bundle(situation), {"chart": name, "repository": row.repository}
    source = {"chart": name, **(given or ({} if bundled(bundle, name) and not copies(bundle, upstream) else upstream))}
    by_default = is_remote(normalized(source)) and not inputs.pod_network_version
    return {
        "name": name,
        "namespace": NAMESPACE,
        **source,
        "version": row.version if by_default else inputs.pod_network_version,
        "keeps_version": by_default,
        "step": row.step,
        "fixed": dict(row.fixed),
        "pod_network": True,
        "timeout": inputs.pod_network_timeout,
        "values": VALUES[name](situation),
    }


def follows_endpoint(situation: Situation, pod: str) -> bool:
    """Whether a pod, as namespace/name, gets a new endpoint with the release's values."""
    inputs = situation.inputs
    overridden = any(str(key).startswith("k8sService") for key in inputs.pod_network_values)
    is_ours = is_chart(inputs) and POD_NETWORKS[inputs.pod_network].uses_endpoint and not overridden
    return is_ours and pod.startswith(f"{NAMESPACE}/{inputs.pod_network}-")
