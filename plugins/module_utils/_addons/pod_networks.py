# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pod networks that have a name in `cluster_pod_network`: one row each."""

from __future__ import annotations

from typing import NamedTuple

from ansible_collections.quorum.kubeadm.plugins.module_utils._host.ports import CALICO_OPTIONS, NodeTraffic


class PodNetwork(NamedTuple):
    """What the collection knows of a pod network."""

    title: str
    daemon_set: str
    """In kube-system."""
    configuration: str
    """Its file in /etc/cni/net.d."""
    traffic: tuple[NodeTraffic, ...]
    modules: tuple[str, ...]
    """As with `traffic`, without what depends on cluster_calico_encapsulation."""
    files: tuple[str, ...]
    """Patterns of what it leaves on a node."""
    interfaces: str
    """A regular expression for the interfaces that it leaves."""
    step: int = 0
    """By how many minor versions it can be upgraded at once; 0: any."""
    kernel: tuple[int, int] = (0, 0)
    replaces_kube_proxy: bool = False
    uses_endpoint: bool = False
    """Whether it reaches the API by the endpoint, and not by the Service `kubernetes`."""
    repository: str = ""
    """Of the chart that has its name; empty if it is installed from a manifest."""
    version: str = ""
    """The default version of that chart."""
    fixed: tuple[tuple[str, str], ...] = ()
    """The values that cannot change while pods run, with the chart's defaults."""


# Linux's own default, which is older than the standard's 4789.
LINUX_VXLAN = NodeTraffic("udp", "8472", "VXLAN")

POD_NETWORKS = {
    "calico": PodNetwork(
        title="Calico",
        daemon_set="calico-node",
        configuration="10-calico.conflist",
        traffic=CALICO_OPTIONS,
        modules=("nf_conntrack", "xt_conntrack", "xt_comment", "ip_set", "xt_set"),
        files=("var/lib/calico", "run/calico"),
        interfaces=r"vxlan(-v6)?\.calico|wireguard\.cali|wg-v6\.cali|cali[0-9a-f]{11}",
        step=2,
    ),
    # https://docs.cilium.io/en/stable/operations/system_requirements/
    "cilium": PodNetwork(
        title="Cilium",
        daemon_set="cilium",
        configuration="05-cilium.conflist",
        traffic=(
            LINUX_VXLAN,
            NodeTraffic("tcp", "4240", "Cilium's health checks"),
            NodeTraffic("tcp", "4244", "Hubble"),
            NodeTraffic("udp", "51871", "WireGuard"),
        ),
        modules=("vxlan", "cls_bpf", "sch_ingress", "nf_conntrack", "xt_comment", "xt_mark", "xt_socket", "xt_CT", "xt_TPROXY"),
        # Deleting a pinned link detaches its eBPF program.
        files=("run/cilium", "sys/fs/bpf/cilium", "sys/fs/bpf/tc/globals/cilium_*", "etc/sysctl.d/99-zzz-override_cilium.conf"),
        interfaces=r"cilium_[a-z0-9]+|lxc_health|lxc[0-9a-f]{12}",
        step=1,
        kernel=(5, 10),
        replaces_kube_proxy=True,
        uses_endpoint=True,
        repository="https://helm.cilium.io",
        version="1.20.5",
        fixed=(("ipam.mode", "cluster-pool"),),
    ),
    "flannel": PodNetwork(
        title="Flannel",
        daemon_set="kube-flannel-ds",
        configuration="10-flannel.conflist",
        traffic=(LINUX_VXLAN,),
        modules=("vxlan", "br_netfilter", "nf_conntrack", "xt_comment", "xt_mark"),
        files=("run/flannel",),
        interfaces=r"cni0|flannel(-v6)?\.1|flannel-wg(-v6)?",
        repository="https://flannel-io.github.io/flannel",
        version="0.28.11",
    ),
}
