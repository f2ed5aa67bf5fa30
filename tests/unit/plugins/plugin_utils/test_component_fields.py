# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fields of the kubelet's and kube-proxy's documents."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._inputs.schemas.component_fields import kube_proxy_faults, kubelet_faults


def test_what_people_write_is_accepted() -> None:
    """Examples of upstream's documentation, and of the manual."""
    kubelet = {
        "apiVersion": "kubelet.config.k8s.io/v1beta1",
        "kind": "KubeletConfiguration",
        "maxPods": 200,
        "evictionHard": {"memory.available": "500Mi", "nodefs.available": "10%"},
        "evictionSoftGracePeriod": {"memory.available": "1m30s"},
        "kubeReserved": {"cpu": "500m", "memory": "1Gi", "ephemeral-storage": "1.5Gi", "pid": "1000"},
        "shutdownGracePeriod": "30s",
        "featureGates": {"NodeSwap": True},
        "memorySwap": {"swapBehavior": "LimitedSwap"},
        "registerWithTaints": [{"key": "dedicated", "value": "db", "effect": "NoSchedule"}],
        "logging": {"format": "json", "flushFrequency": "5s", "verbosity": 3},
        "reservedMemory": [{"numaNode": 0, "limits": {"memory": "1100Mi"}}],
        "podPidsLimit": -1,
        "memoryThrottlingFactor": 0.9,
    }
    assert list(kubelet_faults(kubelet)) == []
    assert list(kube_proxy_faults({"mode": "ipvs", "ipvs": {"strictARP": True, "tcpTimeout": "0s"}, "conntrack": {"maxPerCore": 0}})) == []
