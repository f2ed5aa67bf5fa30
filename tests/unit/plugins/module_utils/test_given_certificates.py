# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificates that a cluster depends on, and that only its owner can replace."""

from __future__ import annotations

from datetime import datetime, timezone
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import read_given, time_left
from ansible_collections.quorum.kubeadm.plugins.module_utils._metrics import collectors

from builders.company import Issued
from builders.machines import lay_out

PKI = "etc/kubernetes/pki"
ROOT = Issued("root", days=(-1, 900))
POLICY = Issued("policy", ROOT, days=(-1, 20))
CLUSTER = Issued("cluster", POLICY)
EXPIRED = Issued("former", days=(-9, -1))


def manifest(component: str, *flags: str) -> dict[str, str]:
    command = "".join(f"    - --{flag}\n" for flag in flags)
    return {f"etc/kubernetes/manifests/{component}.yaml": f"spec:\n  containers:\n  - command:\n{command}    image: {component}\n"}


def days_left(root: Path) -> dict[str, int | None]:
    now = datetime.now(timezone.utc)
    return {one["name"]: time_left(one, now).days + 1 if one["not_after"] else None for one in read_given(root)}


def test_kubeadms_own_files_are_not_listed_again(tmp_path: Path) -> None:
    files = {f"{PKI}/ca.crt": ROOT.certificate + EXPIRED.certificate, **manifest("kube-apiserver", f"client-ca-file=/{PKI}/ca.crt")}
    assert days_left(lay_out(tmp_path, files)) == {}


def test_the_first_issuer_to_expire_counts_and_no_other_ca_of_the_file(tmp_path: Path) -> None:
    files = {
        f"{PKI}/ca.crt": CLUSTER.certificate,
        f"{PKI}/ca-chain.crt": EXPIRED.certificate + CLUSTER.chain,
        f"{PKI}/etcd/ca.crt": Issued("etcd", ROOT).chain,
        **manifest("kube-controller-manager", f"root-ca-file=/{PKI}/ca-chain.crt"),
    }
    assert days_left(lay_out(tmp_path, files)) == {"ca-issuer": 20, "etcd-ca-issuer": 900}
    assert "ca-issuer" in str(list(collectors.certificates(tmp_path)))


def test_files_that_the_api_servers_flags_name(tmp_path: Path) -> None:
    flags = (
        "etcd-certfile=/srv/client.crt",
        "etcd-cafile=/srv/ca.crt",
        "oidc-ca-file=/srv/broken.crt",
        "tls-sni-cert-key=/srv/sni.crt,/srv/sni.key:a.example.org",
    )
    files = {
        "srv/client.crt": Issued("client", ROOT, days=(-1, 5)).chain,
        "srv/ca.crt": EXPIRED.certificate + ROOT.certificate,
        "srv/broken.crt": "no certificate",
        "srv/sni.crt": CLUSTER.chain,
        **manifest("kube-apiserver", *flags),
    }
    assert days_left(lay_out(tmp_path, files)) == {"etcd-certfile": 5, "etcd-cafile": 900, "oidc-ca-file": None, "tls-sni-cert-key": 20}
