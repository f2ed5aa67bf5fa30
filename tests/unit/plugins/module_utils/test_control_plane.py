# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a control plane knows without asking, and the kubectl that asks it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube import control_plane, kubectl
from ansible_collections.quorum.kubeadm.plugins.module_utils._kube.kubectl import Deadline
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import ApiServer

from builders.machines import lay_out

FILES = {"admin.conf": "admin.conf", "pki/ca.crt": "ca.crt", "manifests/kube-apiserver.yaml": "kube-apiserver.yaml"}


def node(root: Path, without: str = "") -> Path:
    return lay_out(root, {f"etc/kubernetes/{path}": name for path, name in FILES.items() if path != without})


def test_control_plane(tmp_path: Path) -> None:
    assert control_plane.read_control_plane(node(tmp_path)) == control_plane.ControlPlane(
        ApiServer("198.18.79.11", 6443), "api.lab.test:6443", "sha256:1428bdb174c5554a24f7c98fa30f25066859370d868ce873809d0fcca3462d64"
    )


@pytest.mark.parametrize("without", FILES)
def test_others_are_refused(without: str, tmp_path: Path) -> None:
    with pytest.raises(control_plane.NoControlPlane, match="Run this on a working control plane"):
        control_plane.read_control_plane(node(tmp_path, without))


def test_kubectl_asks_the_local_api_server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[Any] = []

    def run(argv: list[str], stdin: str | None, timeout: float) -> Result:
        asked.append(argv)
        return Result(0, "", "")

    monkeypatch.setattr(kubectl, "run", run)
    control_plane.local_kubectl(Deadline(1), node(tmp_path))("get", "nodes")
    assert asked == [["kubectl", "--kubeconfig", str(tmp_path / "etc/kubernetes/admin.conf"), "--server=https://198.18.79.11:6443", "get", "nodes"]]
