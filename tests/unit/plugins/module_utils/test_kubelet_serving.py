# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate of a kubelet's port, from one that it signs itself to one of the cluster."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Result
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates import kubelet_serving
from ansible_collections.quorum.kubeadm.plugins.module_utils._certificates.node_certificates import read_certificates
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

from builders.machines import lay_out

CERTIFICATE = (Path(__file__).parents[2] / "fixtures" / "node" / "kubelet-client.crt").read_text()
PKI = "var/lib/kubelet/pki"


def kubelet(root: Path, bootstrap: str = "true", **files: str) -> Path:
    """A kubelet as kubeadm configures it, with files of its directory of certificates."""
    (root / PKI).mkdir(parents=True, exist_ok=True)
    (root / "var/lib/kubelet/config.yaml").write_text(f"rotateCertificates: true\nserverTLSBootstrap: {bootstrap}\nstreamingConnectionIdleTimeout: 0s\n")
    for name, text in files.items():
        (root / PKI / name.replace("_", ".")).write_text(text)
    return root


def used(root: Path) -> list[str]:
    return [Path(one["path"]).name for one in read_certificates(root)]


def test_it_serves_with_its_own_until_the_cluster_has_signed_one(tmp_path: Path) -> None:
    root = kubelet(tmp_path, kubelet_crt=CERTIFICATE, kubelet_key="key")
    for _run in range(2):
        kubelet_serving.keep_serving(root)
    # The names are those by which client-go looks for them.
    assert [(root / PKI / f"kubelet-server.{suffix}").read_text() for suffix in ("crt", "key")] == [CERTIFICATE, "key"]
    assert used(root) == []
    pauses: list[float] = []

    def sleep(seconds: float) -> None:
        pauses.append(seconds)
        (root / PKI / "kubelet-server-current.pem").write_text(CERTIFICATE)

    kubelet_serving.wait_signed(60, root, sleep)
    assert len(pauses) == 1 and used(root) == ["kubelet-server-current.pem"]


def test_a_request_that_nobody_approves(tmp_path: Path) -> None:
    root = kubelet(tmp_path, kubelet_crt=CERTIFICATE, kubelet_key="key")
    kubelet_serving.keep_serving(root)
    with pytest.raises(NotUp, match="issued it no serving certificate within 0 seconds: .*journalctl -u quorum-kubelet-certificates"):
        kubelet_serving.wait_signed(0, root)


@pytest.mark.parametrize("bootstrap", ["true", "false"])
def test_a_kubelet_that_was_never_changed_is_not_waited_for(tmp_path: Path, bootstrap: str) -> None:
    """Whoever approves requests by hand may take his time."""
    root = kubelet(tmp_path, bootstrap, **({} if bootstrap == "true" else {"kubelet_crt": CERTIFICATE}))
    kubelet_serving.keep_serving(root)
    kubelet_serving.wait_signed(0, root)
    assert not list((root / PKI).glob("kubelet-server*"))


def test_back_to_its_own(tmp_path: Path) -> None:
    root = kubelet(tmp_path, "false", kubelet_crt=CERTIFICATE)
    (root / PKI / "kubelet-server-current.pem").write_text(CERTIFICATE)
    assert used(root) == ["kubelet.crt"]


def test_what_is_known_of_it(tmp_path: Path) -> None:
    def runner(argv: Sequence[str], stdin: str | None = None) -> Result:
        assert argv[0] == "systemctl"
        return Result(0, "Id=quorum-kubelet-certificates.service\nActiveState=active\n", "")

    assert kubelet_serving.read_serving(runner, tmp_path) == {"requested": False, "required": False, "approver": ""}
    files = {
        "etc/systemd/system/quorum-kubelet-certificates.service": "[Unit]\n",
        "etc/kubernetes/manifests/kube-apiserver.yaml": "    - --kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt\n",
    }
    assert kubelet_serving.read_serving(runner, lay_out(kubelet(tmp_path), files)) == {"requested": True, "required": True, "approver": "active"}
