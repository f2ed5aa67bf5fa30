# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ports of a cluster: who listens where, and from where each must be reached. The one home of their numbers."""

from __future__ import annotations

from typing import Literal, NamedTuple

API_SERVER = 6443
ETCD_CLIENTS = 2379
ETCD_PEERS = 2380
ETCD_METRICS = 2381
ENDPOINT = 16443
"""Our HAProxy's, where `cluster_endpoint_port` does not say otherwise."""
MONITOR = 16444
API_HEALTH = ETCD_HEALTH = 16445
STATISTICS = 1080
METRICS = 16446
EXPORTER = "quorum-metrics"
"""The process that serves a host's own metrics, and forwards the ports of COMPONENT_METRICS from the host's address to the loopback address."""
COMPONENT_METRICS = {"etcd": ETCD_METRICS, "kube-controller-manager": 10257, "kube-scheduler": 10259, "kube-proxy": 10249}
REPORTER = "api-health"
"""The process that reports the health of an API server to the proxies."""

On = Literal["node", "control_plane", "etcd_member", "proxy", "proxied", "monitored"]
"""The hosts that have a port; `proxied` is a control plane behind HAProxy of this collection."""
Peer = Literal["control planes", "etcd hosts", "every node", "proxies", "client", "monitoring", "metrics-server"]
"""Who connects to a port from another host; `client` stands for every client of the API."""


def loopback(address: str) -> str:
    """Return the loopback address of an address's family. kubeadm lets etcd listen on that of the host's address, and on no other."""
    return "::1" if ":" in address else "127.0.0.1"


class Port(NamedTuple):
    """A TCP port of the cluster."""

    number: int
    process: str
    on: On
    purpose: str
    reached_from: tuple[Peer, ...] = ()
    """The hosts that a firewall must let in, a node with its pods; none: the host itself alone asks."""
    address: str = "*"
    """Where the process listens: `*`, every address of the host; `own`, its address in the cluster; `loopback`, of its family; or a literal address."""


# kubeadm's preflight wants those of Kubernetes free on every address (PortOpenCheck in cmd/kubeadm/app/preflight/checks.go), whatever their
# processes bind to by default.
PORTS = (
    Port(ENDPOINT, "haproxy", "proxy", "the cluster's endpoint", ("every node", "client")),
    Port(STATISTICS, "haproxy", "proxy", "HAProxy's statistics page", ("monitoring",), "own"),
    Port(MONITOR, "haproxy", "proxy", "HAProxy's monitor", address="127.0.0.1"),
    Port(API_HEALTH, REPORTER, "proxied", "the health of the API server", ("proxies",), "own"),
    Port(METRICS, EXPORTER, "monitored", "the host's metrics", address="own"),
    # Pods reach it past every proxy, through the Service `kubernetes`.
    Port(API_SERVER, "kube-apiserver", "control_plane", "the API server", ("every node", "proxies")),
    Port(ETCD_CLIENTS, "etcd", "etcd_member", "etcd's clients", ("control planes",)),
    Port(ETCD_PEERS, "etcd", "etcd_member", "etcd's members", ("control planes",)),
    Port(ETCD_METRICS, "etcd", "etcd_member", "etcd's health and metrics", address="loopback"),
    Port(10250, "kubelet", "node", "the kubelet", ("control planes", "metrics-server")),
    Port(10248, "kubelet", "node", "the kubelet's health"),
    Port(COMPONENT_METRICS["kube-proxy"], "kube-proxy", "node", "kube-proxy's metrics"),
    Port(10256, "kube-proxy", "node", "kube-proxy's health"),
    Port(COMPONENT_METRICS["kube-controller-manager"], "kube-controller-manager", "control_plane", "the controller manager"),
    Port(COMPONENT_METRICS["kube-scheduler"], "kube-scheduler", "control_plane", "the scheduler"),
)


class NodeTraffic(NamedTuple):
    """What the nodes send each other for the pod network."""

    protocol: str
    """As in /etc/protocols; `ipencap` is IP in IP."""
    port: str
    """Empty for a protocol without ports."""
    purpose: str


VXLAN = NodeTraffic("udp", "4789", "VXLAN")
IP_IN_IP = NodeTraffic("ipencap", "", "IP in IP")
BGP = NodeTraffic("tcp", "179", "BGP")
# What Calico's own resources switch on later (https://docs.tigera.io/calico/latest/getting-started/kubernetes/requirements, "Network requirements").
CALICO_OPTIONS = (NodeTraffic("udp", "51820-51821", "WireGuard"), NodeTraffic("tcp", "5473", "Typha"))

# kube-apiserver's default for --service-node-port-range.
NODE_PORTS = range(30000, 32768)
