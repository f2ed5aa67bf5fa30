# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What several tests say of machines and bundles alike."""

from __future__ import annotations

import io
import json
import tarfile
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.restoration import OF_NO_CLUSTER

from builders.machines import DEBIAN, nothing_special


def condition(host: str, **differs: Any) -> dict[str, Any]:
    """What it tells of what can keep a machine from becoming a node: nothing."""
    places = ("/var/lib/containerd", "/var/lib/kubelet", "/usr/bin", "/var/lib/etcd", "/etc/kubernetes")
    return {
        "processors": 4,
        "systemd": True,
        "cgroup_v2": True,
        "names": [host],
        "hosts_file_problem": None,
        "read_only": [],
        "space": [{"path": path, "device": 1, "size_mb": 40000, "free_mb": 30000} for path in places],
        "few_inodes": [],
        "missing_modules": [],
        "missing_programs": [],
        "barred": [],
        "firewall": "",
        "nameservers": ["192.0.2.53"],
        "machine_id": host,
        "product_uuid": "",
        "leftovers": {"cni": [], "static_pods": [], "etcd": []},
        "duplicate_manifests": [],
        **differs,
    }


def clean_machine(host: str, address: str, **differs: Any) -> dict[str, Any]:
    """What node_info tells of a machine with one network that has nothing of Kubernetes."""
    return {
        **nothing_special(),
        "system": {**DEBIAN, "architecture": "x86_64"},
        "hostname": host,
        "kernel": "6.1.0-44-amd64",
        "memory_mb": 7941,
        "interfaces": [
            {"name": "lo", "addresses": [{"address": "127.0.0.1", "prefix": 8}, {"address": "::1", "prefix": 128}]},
            {"name": "eth0", "addresses": [{"address": address, "prefix": 24}]},
        ],
        "routes": [{"network": "0.0.0.0/0", "interface": "eth0", "gateway": "192.0.2.1"}],
        "condition": condition(host),
        "clock_ahead": [-0.9, 0.1],
        "default_address": address,
        "default_interface": "eth0",
        "network_driver": "virtio_net",
        "listening": [{"port": 22, "address": "0.0.0.0", "process": None}],
        "containerd": {"version": None, "candidate": None},
        "kubelet": {"version": None},
        "kubeadm": {"version": None, "package": None},
        "certificates": [],
        "images": {},
        **OF_NO_CLUSTER,
        **differs,
    }


def image_archive(name: str) -> bytes:
    """An image archive of OCI's layout, without layers."""
    index = json.dumps({"manifests": [{"digest": "sha256:" + "1" * 64, "annotations": {"io.containerd.image.name": name}}]}).encode()
    buffer = io.BytesIO()
    with tarfile.open(fileobj=buffer, mode="w") as tar:
        member = tarfile.TarInfo("index.json")
        member.size = len(index)
        tar.addfile(member, io.BytesIO(index))
    return buffer.getvalue()
