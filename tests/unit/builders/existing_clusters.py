# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of existing clusters."""

from __future__ import annotations

from builders.cluster_plan import at
from builders.drift import KUBELET

CONTAINERD, CRIO = "unix:///var/run/containerd/containerd.sock", "unix:///var/run/crio/crio.sock"
DESCRIBED = {
    "cluster_endpoint_type": "none",
    "cluster_endpoint_name": None,
    "cluster_endpoint_address": None,
    "cluster_kubeadm_defaults": True,
    "cluster_pod_network": "none",
}
PACKAGED = {"directory": "/usr/bin", "unit": "/usr/lib/systemd/system/kubelet.service"}


def by_hand(inputs=None, endpoint=None, control_planes=("cp1",), version="1.37.2", directory="/usr/local/bin", unit="/etc/systemd/system/kubelet.service"):
    """The arguments of a plan for what `kubeadm init` and `kubeadm join` have made, with two workers."""
    world, hosts = at(version), (*control_planes, "w1", "w2")
    found = {host: world["found"][host] for host in hosts}
    for facts in found.values():
        facts["listening"] = [one for one in facts["listening"] if one["process"] not in ("haproxy", "api-health")]
        facts["kubelet"] |= {"unit": unit, "managed": False, "packaged": unit == PACKAGED["unit"], "config": KUBELET, "has_node_ip": False}
        facts["programs"] = {name: f"{directory}/{name}" for name in ("kubelet", "kubeadm", "kubectl")}
        facts |= {"own_proxies": [], "cri_socket": CONTAINERD, "kubeadm": {"version": version}}
    cluster = world["cluster"] | {"endpoint": endpoint, "addons": {"kube-proxy": f"registry.k8s.io/kube-proxy:v{version}"}}
    cluster |= {part: [one for one in cluster[part] if one["name"] in hosts] for part in ("nodes", "etcd_members")}
    return {
        "found": found,
        "cluster": cluster,
        "control_planes": control_planes,
        "workers": ("w1", "w2"),
        "inputs": DESCRIBED | (inputs or {}),
        "hosts": {host: {"cluster_container_runtime": "existing"} for host in hosts},
    }
