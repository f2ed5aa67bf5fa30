# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of kubeadm init."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result

FIXTURES = Path(__file__).parents[1] / "fixtures"
SAID = (FIXTURES / "kubeadm_output" / "captured" / "v1.37.2-init-withheld.txt").read_text()
Node = Callable[[str], Path]

PARAMS: dict[str, Any] = {
    "cluster_configuration": {
        "kubernetesVersion": "v1.37.2",
        "controlPlaneEndpoint": "api.lab.test:16443",
        "apiServer": {"extraArgs": [{"name": "shutdown-delay-duration", "value": "5s"}]},
    },
    "init_configuration": {"localAPIEndpoint": {"advertiseAddress": "198.18.79.11"}, "nodeRegistration": {"ignorePreflightErrors": ["Swap"]}},
    "kubelet_configuration": {"failSwapOn": False},
    "kube_proxy_configuration": {"mode": "nftables"},
    "certificate_key": None,
    "upload_certificates": True,
    "reset": False,
    "kubeconfig": None,
}
SUCCEEDED = Result(0, SAID, "")


class Kubeadm:
    """A kubeadm that leaves on the node what the real one leaves."""

    def __init__(self, node: Node, init: Result = SUCCEEDED) -> None:
        self.node = node
        self.init = init
        self.calls: list[str] = []
        self.documents: list[list[dict[str, Any]]] = []
        self.found: list[list[str]] = []

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        root = self.node("clean")
        self.calls.append(" ".join(argv[1:]))
        self.documents.append([json.loads(part) for part in (stdin or "").split("---\n") if part])
        self.found.append(sorted(str(path.relative_to(root / "etc/kubernetes")) for path in (root / "etc/kubernetes").rglob("*") if path.is_file()))
        if argv[1] == "reset":
            for target in (root / "etc/kubernetes" / path for path in ("manifests", "kubelet.conf", "admin.conf")):
                shutil.rmtree(target) if target.is_dir() else target.unlink(missing_ok=True)
            return Result(0, "", "")
        if argv[1:5] == ["init", "phase", "certs", "ca"]:
            self.node("authority")
            return Result(0, '[certs] Generating "ca" certificate and key\n', "")
        self.node("control_plane")
        return self.init
