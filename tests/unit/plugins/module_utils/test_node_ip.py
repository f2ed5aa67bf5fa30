# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The address with which a node joined, read from its files."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_ip import read_node_ip

FLAGS, MANIFEST = "var/lib/kubelet/kubeadm-flags.env", "etc/kubernetes/manifests/kube-apiserver.yaml"


@pytest.mark.parametrize(
    ("files", "address"),
    [
        ({}, None),
        ({FLAGS: 'KUBELET_KUBEADM_ARGS="--hostname-override=w1 --node-ip=192.168.77.14"\n'}, "192.168.77.14"),
        ({FLAGS: 'KUBELET_KUBEADM_ARGS="--node-ip=fd00::14,192.168.77.14"\n'}, "fd00::14"),
        ({FLAGS: 'KUBELET_KUBEADM_ARGS=""\n', MANIFEST: "    - kube-apiserver\n    - --advertise-address=192.168.77.11\n"}, "192.168.77.11"),
    ],
)
def test_read_node_ip(tmp_path: Path, files: dict[str, str], address: str | None) -> None:
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text(text, encoding="utf-8")
    assert read_node_ip(tmp_path) == address
