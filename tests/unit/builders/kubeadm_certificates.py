# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builders for tests of kubeadm certificates."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import certificate_renewal
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import PLACES, RENEWED_BY_KUBEADM
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import PKI
from ansible_collections.quorum.kubeadm.plugins.modules import kubeadm_certificates

from builders.authority import Authority, admin_conf, authority, served

FIXTURES = Path(__file__).parents[1] / "fixtures"
CAPTURED: dict[str, Any] = json.loads((FIXTURES / "certificates" / "kubeadm_1.37.2.json").read_text())
PATHS = {place.name: place.path for place in PLACES}
CURRENT = "var/lib/kubelet/pki/kubelet-client-current.pem"


class Machine:
    """A control plane with kubeadm's certificates, all of them expired, and what kubeadm and systemd do on it."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.authority: Authority = authority("kubernetes", 3650)
        self.signers: dict[str, Authority] = {}
        self.ran: list[str] = []
        self.given: list[str] = []
        for path, text in CAPTURED["files"].items():
            self.write(path, text)
        for name in ("ca", "etcd/ca", "front-proxy-ca"):
            self.write(f"{PKI}/{name}.crt", self.authority.pem)
        for name in RENEWED_BY_KUBEADM:
            self.renew(name, -1)
        self.write("etc/kubernetes/pki/ca.key", "key")
        self.write("root/.kube/config", (root / "etc/kubernetes/admin.conf").read_text())
        self.kubelet(300)

    def write(self, path: str, text: str) -> None:
        target = self.root / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_text(text)
        target.chmod(0o600)

    def kubelet(self, days: int, own: int = 300) -> None:
        """Its two certificates, valid for so many days."""
        self.write("var/lib/kubelet/pki/kubelet-client-2026.pem", served("system:node:cp1", self.authority, [], days))
        current = self.root / CURRENT
        current.unlink(missing_ok=True)
        current.symlink_to(self.root / "var/lib/kubelet/pki/kubelet-client-2026.pem")
        self.write("var/lib/kubelet/pki/kubelet.crt", served("cp1", self.authority, ["cp1"], own))
        self.write("var/lib/kubelet/pki/kubelet.key", "key")

    def __call__(self, argv: Sequence[str], stdin: str | None = None) -> Result:
        words = " ".join(argv)
        self.ran.append(words.replace(" --config /dev/stdin", ""))
        self.given.append(stdin or "")
        if words == "kubeadm version --output short":
            return Result(0, "v1.37.2\n", "")
        if words.startswith("kubeadm certs renew "):
            for name in RENEWED_BY_KUBEADM if argv[3] == "all" else [argv[3]]:
                self.renew(name, pki=re.search('"certificatesDir": "(.*?)"', stdin)[1])
            return Result(0, "certificate for serving the Kubernetes API renewed\n", "")
        if words.startswith("kubeadm kubeconfig user "):
            pem = served("system:node:cp1", self.authority, [], 365)
            key, certificate = (base64.b64encode(part.encode()).decode() for part in re.split(r"(?=-----BEGIN CERTIFICATE)", pem))
            return Result(0, f"users:\n- user:\n    client-certificate-data: {certificate}\n    client-key-data: {key}\n", "")
        return Result(0, "", "")

    def renew(self, name: str, days: int = 365, pki: str = PKI) -> None:
        pem = served("new", self.signers.get(name, self.authority), ["cp1"], days)
        key, certificate = re.split(r"(?=-----BEGIN CERTIFICATE)", pem)
        path = PATHS[name].replace(PKI, pki)
        if name == "admin.conf":
            self.write(path, admin_conf(self.authority.pem, pem))
        elif path.endswith(".conf"):
            text = (self.root / path).read_text()
            for field, part in (("certificate", certificate), ("key", key)):
                text = re.sub(rf"(client-{field}-data: ).*", rf"\g<1>{base64.b64encode(part.encode()).decode()}", text)
            self.write(path, text)
        else:
            self.write(path, certificate)
            self.write(path.replace(".crt", ".key"), key)

    def certificates(self, renew: str = "due", check_mode: bool = False) -> certificate_renewal.Outcome:
        self.ran.clear()
        self.given.clear()
        configuration = {"certificateValidityPeriod": "4380h0m0s", "kubernetesVersion": "v1.38.0"}
        return kubeadm_certificates.certificates({"renew": renew, "cluster_configuration": configuration}, check_mode, self, self.root)
