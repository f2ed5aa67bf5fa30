# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the settings of kubelets and kube-proxy, of feature gates, and of flags that a minor has removed."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.kubelet_serving import REQUIRES
from ansible_collections.quorum.kubeadm.plugins.module_utils._host.machine_condition import KERNEL_DEFAULTS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import listed
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.problems import Problem
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.values import as_network, contains
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas import component_fields, component_flags, feature_gates, tables
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.minors import MINORS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._node import node_marks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import grouped
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.situation import Situation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade import upgrade

ANONYMOUS_GATE = "AnonymousAuthConfigurableEndpoints"


def check_component_configs(situation: Situation) -> Iterator[Problem]:
    """What depends on other inputs in the documents of kubelets and kube-proxy."""
    inputs = situation.inputs
    for name, since in component_fields.SINCE.items() if any(host.inputs.kubelet_config for host in situation.nodes) else ():
        hosts = [host.host for host in situation.nodes if name in host.inputs.kubelet_config]
        if hosts and situation.kubernetes_minor < since:
            wrong = f"has {name}, which requires Kubernetes 1.{since}, but the version is {situation.version}"
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", wrong, "leave it out")
    for domain, hosts in grouped(situation.nodes, lambda host: host.inputs.kubelet_config.get("clusterDomain", inputs.dns_domain)).items():
        if domain != inputs.dns_domain:
            wrong = f"has clusterDomain {domain}, but the Services' domain is {inputs.dns_domain}"
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", wrong, "delete it, and write cluster_dns_domain")
    swapping = [host.host for host in situation.nodes if host.inputs.swap == "keep" and host.inputs.kubelet_config.get("failSwapOn")]
    if swapping:
        yield Problem(f"cluster_kubelet_config of {listed(swapping)}", "has failSwapOn true, and cluster_swap is keep", "leave failSwapOn out")
    told = str(inputs.kube_proxy_config.get("clusterCIDR") or "")
    for name, network in situation.subnets if told else ():
        if name == "cluster_pod_subnets" and not any(contains(as_network(part), network) for part in told.split(",")):
            wrong = f"has clusterCIDR {told}, but the pod network is {network}"
            yield Problem("cluster_kube_proxy_config", wrong, "delete it, and write cluster_pod_subnets")


def check_feature_gates(situation: Situation) -> Iterator[Problem]:
    """No component starts with a gate that its version does not have."""
    inputs, minor = situation.inputs, situation.kubernetes_minor
    of_cluster = (
        ("cluster_kube_proxy_config", inputs.kube_proxy_config.get("featureGates", {})),
        ("cluster_kubeadm_config", feature_gates.of_control_planes(inputs.kubeadm_config)),
    )
    for subject, gates in of_cluster:
        yield from (Problem(subject, *fault) for fault in feature_gates.faults(gates, minor))
    of_api_servers = feature_gates.of_flags(inputs.kubeadm_config.get("apiServer", {}).get("extraArgs"))
    if minor == 31 and "anonymous" in inputs.authentication_config and not of_api_servers.get(ANONYMOUS_GATE):
        wrong = "has anonymous, as with cluster_security_profile: hardened, which is an alpha feature in Kubernetes 1.31"
        yield Problem("cluster_authentication_config", wrong, f"upgrade to 1.32 first, or turn on the API server's feature gate {ANONYMOUS_GATE}")
    of_kubelets: dict[Problem, list[str]] = {}
    for host in situation.nodes:
        registration = host.inputs.kubeadm_node_config.get("nodeRegistration", {})
        said = {
            "cluster_kubelet_config": host.inputs.kubelet_config.get("featureGates", {}),
            "cluster_kubeadm_node_config": feature_gates.of_flags(registration.get("kubeletExtraArgs")),
        }
        for subject, gates in said.items():
            for fault in feature_gates.faults(gates, minor):
                of_kubelets.setdefault(Problem(subject, *fault), []).append(host.host)
    for problem, hosts in of_kubelets.items():
        yield problem._replace(subject=f"{problem.subject} of {listed(hosts)}")
    unknown = [name for name in sorted(inputs.kubeadm_config.get("featureGates", {})) if minor in MINORS and name not in tables.of(minor)["kubeadm_gates"]]
    if unknown:
        wrong = f"has featureGates with {listed(unknown)}, which kubeadm {situation.version} does not have"
        yield Problem("cluster_kubeadm_config", wrong, "leave it out; those of components are flags, such as apiServer.extraArgs: [{name: feature-gates, ...}]")


def check_removed_flags(situation: Situation) -> Iterator[Problem]:
    """The inputs accept the flags of every supported minor, but no component starts with one that its own has removed, or does not have yet."""
    config = situation.inputs.kubeadm_config

    def faults(program: str, flags: list[dict[str, str]]) -> Iterator[tuple[str, str]]:
        yield from component_flags.removed(program, flags, situation.kubernetes_minor)
        # An upgrade does not give the inventory's new flags to the versions that it passes.
        yield from component_flags.too_new(program, flags, upgrade.minor(situation.inputs.kubernetes_version))

    for field, program in (("apiServer", "kube-apiserver"), ("controllerManager", "kube-controller-manager"), ("scheduler", "kube-scheduler")):
        yield from (Problem("cluster_kubeadm_config", *fault) for fault in faults(program, config.get(field, {}).get("extraArgs", [])))
    of_kubelets: dict[tuple[str, str], list[str]] = {}
    for host in situation.nodes:
        for fault in faults("kubelet", host.inputs.kubeadm_node_config.get("nodeRegistration", {}).get("kubeletExtraArgs", [])):
            of_kubelets.setdefault(fault, []).append(host.host)
    yield from (Problem(f"cluster_kubeadm_node_config of {listed(hosts)}", *fault) for fault, hosts in of_kubelets.items())


def check_kernel_defaults(situation: Situation) -> Iterator[Problem]:
    """Systems have other defaults, with which such a kubelet ends at once."""
    hosts = [host for host in situation.nodes if situation.course.initialise and host.inputs.kubelet_config.get("protectKernelDefaults")]
    names = [name for name in KERNEL_DEFAULTS if any(name not in host.inputs.sysctls for host in hosts)]
    if names:
        yield Problem(
            f"cluster_kubelet_config of {listed(host.host for host in hosts)}",
            "has protectKernelDefaults, so the kubelet starts only if the kernel parameters already have its values",
            f"write cluster_sysctls: {{{', '.join(f'{name}: {KERNEL_DEFAULTS[name]}' for name in names)}}} beside it",
        )


def check_marks(situation: Situation) -> Iterator[Problem]:
    for host in situation.nodes:
        twice = node_marks.named_twice(host.inputs.kubeadm_node_config, host.inputs.node_labels, host.inputs.node_taints)
        if twice:
            where = "cluster_node_labels or cluster_node_taints"
            yield Problem(f"cluster_kubeadm_node_config of {host.host}", f"has {listed(twice)}, and so has {where}", "write it into one of them")


def check_kubelet_config(situation: Situation) -> Iterator[Problem]:
    for driver, hosts in grouped(situation.nodes, lambda host: host.inputs.kubelet_config.get("cgroupDriver", situation.inputs.cgroup_driver)).items():
        if driver != situation.inputs.cgroup_driver:
            yield Problem(
                f"cluster_kubelet_config of {listed(hosts)}",
                f"has cgroupDriver {driver}, but containerd gets {situation.inputs.cgroup_driver}",
                f"delete it, and write cluster_cgroup_driver: {driver}",
            )


def check_kubelet_certificates(situation: Situation) -> Iterator[Problem]:
    """What would keep kubelets from serving with certificates of the cluster, or have API servers refuse them too early."""
    if not situation.inputs.kubelet_serving_certificates:
        return
    beside = "beside cluster_kubelet_serving_certificates"
    for name in ("serverTLSBootstrap", "tlsCertFile", "tlsPrivateKeyFile"):
        hosts = [host.host for host in situation.nodes if host.inputs.kubelet_config.get(name) not in (None, "", True)]
        if hosts:
            yield Problem(f"cluster_kubelet_config of {listed(hosts)}", f"has {name} {beside}", "leave it out")
    flags = (situation.inputs.kubeadm_config.get("apiServer") or {}).get("extraArgs") or []
    if any(flag["name"] == REQUIRES for flag in flags):
        yield Problem("cluster_kubeadm_config", f"has {REQUIRES} {beside}, which sets it when every kubelet has its certificate", "leave it out")
