# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network interfaces that pod networks and kube-proxy make on a node: what manages the host's network must leave them alone."""

from __future__ import annotations

from fnmatch import fnmatchcase

# Of Calico, flannel, the reference CNI plugins, kube-proxy with IPVS, the local DNS cache, Cilium, Weave Net and kube-router.
POD_INTERFACES = (
    "cali*",
    "tunl*",
    "vxlan.calico",
    "vxlan-v6.calico",
    "wireguard.cali",
    "wg-v6.cali",
    "flannel*",
    "cni*",
    "veth*",
    "kube-ipvs0",
    "nodelocaldns",
    "cilium_*",
    "weave",
    "kube-bridge",
)
# Made by others too: by Docker, by podman.
SHARED = ("veth*", "cni-podman*")


def is_pod_interface(name: str) -> bool:
    """Tell whether an interface is one that only a Kubernetes node has."""
    return any(fnmatchcase(name, pattern) for pattern in POD_INTERFACES) and not any(fnmatchcase(name, pattern) for pattern in SHARED)
