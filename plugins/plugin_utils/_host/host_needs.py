# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The kernel modules and distribution packages that the kubelet, kube-proxy and the pod network need on a node."""

from __future__ import annotations

import re

from ansible_collections.quorum.kubeadm.plugins.module_utils._addons.pod_networks import POD_NETWORKS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._endpoint.cluster_endpoint import ENDPOINT_TYPES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.cluster_inputs import ClusterInputs, HostInputs
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.hosts import Host

# kube-proxy exits if nf_conntrack is not loaded. The kernel would load the others on demand; naming them lets the plan find a kernel that lacks them.
PROXY_MODULES = {
    "iptables": ("nf_conntrack", "xt_conntrack", "xt_comment", "xt_statistic"),
    "nftables": ("nf_conntrack", "nf_tables", "nft_ct", "nft_numgen"),
    "ipvs": ("nf_conntrack", "xt_conntrack", "xt_comment", "ip_set", "xt_set", "ip_vs"),
}
CALICO_MODULES = POD_NETWORKS["calico"].modules
TUNNELS = ("vxlan", "ipip")
# The package of each program. The kubelet and the CNI plugins bridge and portmap run iptables; kubeadm's preflight requires mount and losetup.
PACKAGES = {
    "iptables": {"deb": "iptables", "rpm": "iptables-nft"},
    "mount": {"deb": "mount", "rpm": "util-linux"},
    "losetup": {"deb": "mount", "rpm": "util-linux"},
    "modprobe": {"deb": "kmod", "rpm": "kmod"},
}
# From EL 10 on, br_netfilter, ip_set and the modules of iptables are in a package that cloud images leave out.
SPLIT_KERNEL = re.compile(r"\.el1\d(_\d+)?\.")


def network_modules(inputs: ClusterInputs) -> list[str]:
    """The modules of kube-proxy's mode and of the pod network."""
    proxy, modules = inputs.kube_proxy_config, list[str]()
    if not inputs.kubeadm_config.get("proxy", {}).get("disabled"):
        mode = proxy.get("mode") or "iptables"
        modules += PROXY_MODULES[mode]
        modules += [f"ip_vs_{proxy.get('ipvs', {}).get('scheduler') or 'rr'}"] if mode == "ipvs" else []
    if inputs.pod_network in POD_NETWORKS:
        modules += POD_NETWORKS[inputs.pod_network].modules
    if inputs.pod_network == "calico":
        modules += [name for name in TUNNELS if inputs.calico_encapsulation.startswith(name)]
    return list(dict.fromkeys(modules))


def wanted_modules(inputs: ClusterInputs, own: HostInputs) -> list[str]:
    """The modules of cluster_kernel_modules and those of the network; none where that input is empty, as in a container."""
    return list(dict.fromkeys([*own.kernel_modules, *network_modules(inputs)])) if own.kernel_modules else []


def _is_new(host: Host) -> bool:
    return (host.node or host.etcd_only) and not host.in_service


def _missing_modules(host: Host) -> list[str]:
    return host.found["condition"]["missing_modules"] if host.found else []


def _kernel_package(inputs: ClusterInputs, host: Host) -> str:
    """The package that brings a new node all modules that it lacks, if one is known."""
    missing, known = set(_missing_modules(host)), set(wanted_modules(inputs, HostInputs()))
    kernel = host.found["kernel"] if host.found else ""
    return f"kernel-modules-extra-{kernel}" if _is_new(host) and missing and missing <= known and SPLIT_KERNEL.search(kernel) else ""


def modules_left_out(host: Host) -> list[str]:
    """The network's modules that a member's kernel lacks. It serves without them, so they do not stop a run."""
    return [] if _is_new(host) else [name for name in _missing_modules(host) if name not in host.inputs.kernel_modules]


def unavailable_modules(inputs: ClusterInputs, host: Host) -> list[str]:
    """The modules that a node must load, and neither has nor gets."""
    return [] if _kernel_package(inputs, host) else [name for name in _missing_modules(host) if name not in modules_left_out(host)]


def modules_to_load(inputs: ClusterInputs, host: Host) -> list[str]:
    """The modules that the role node loads."""
    return [name for name in wanted_modules(inputs, host.inputs) if name not in modules_left_out(host)]


def missing_packages(host: Host) -> list[str]:
    """The packages of the programs that a node lacks."""
    if not host.found or not host.found["system"]["packages"]:
        return []
    programs = [name for name in host.found["condition"]["missing_programs"] if name in PACKAGES and (name != "modprobe" or host.inputs.kernel_modules)]
    return list(dict.fromkeys(PACKAGES[name][host.found["system"]["packages"]] for name in programs))


def packages_to_install(inputs: ClusterInputs, host: Host) -> list[str]:
    """The packages that the role node installs. A member gets none: it may have no repository, and serves without them."""
    return [*missing_packages(host), *filter(None, [_kernel_package(inputs, host)])] if _is_new(host) else []


def feature_packages(inputs: ClusterInputs) -> list[str]:
    """The packages that roles other than node install for these inputs, on the hosts that lack them."""
    endpoint = ENDPOINT_TYPES[inputs.endpoint_type]
    used = {
        "haproxy": endpoint.check_interval > 0,
        "keepalived": endpoint.mover == "keepalived",
        "containerd": inputs.containerd_source == "distribution",
        "nftables": inputs.firewall == "nftables" or bool(inputs.forwarded_ports),
        "age": bool(inputs.snapshot_destination),
        "rclone": inputs.snapshot_destination.startswith("s3://"),
    }
    return [package for package, is_used in used.items() if is_used]


def all_packages(inputs: ClusterInputs, package_format: str) -> list[str]:
    """What any host may get of its distribution, except for a kernel's modules."""
    return list(dict.fromkeys([*(names[package_format] for names in PACKAGES.values()), *feature_packages(inputs)]))
