# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The certificate of a kubelet's port: one that it signs itself, or one that it requests from the cluster (serverTLSBootstrap)."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Callable, TypedDict

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.command import Runner
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.unit_files import unit_properties
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.waiter import Deadline, attempts
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import API_SERVER_MANIFEST, KUBELET_FILES, flag
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.static_pods import NotUp

# What the kubelet signs for itself, once, where serverTLSBootstrap is off; it never makes it anew (pkg/kubelet: GenerateSelfSignedCertKey).
SELF_SIGNED = "var/lib/kubelet/pki/kubelet.crt"
SIGNED_BY_CLUSTER = "var/lib/kubelet/pki/kubelet-server-current.pem"
# What the kubelet serves with while it has no certificate of the cluster (client-go/util/certificate, fileStore.Current).
UNTIL_SIGNED = "var/lib/kubelet/pki/kubelet-server.crt"
# The unit of the role kubelet_certificates.
APPROVER = "quorum-kubelet-certificates.service"
# The flag by which an API server refuses kubelets whose certificate another CA has signed.
REQUIRES = "kubelet-certificate-authority"
PAUSE = 0.5


class KubeletServing(TypedDict):
    """What is known of it on a host."""

    requested: bool
    """Whether the kubelet requests its certificate from the cluster."""
    required: bool
    """Whether the API server of this host accepts no other."""
    approver: str
    """The state of the unit that approves requests, such as `active`; empty where there is none."""


def requests_certificate(root: Path) -> bool:
    """Tell whether the kubelet is configured to request its certificate from the cluster."""
    configuration = root / KUBELET_FILES["config.yaml"]
    return yaml_reader.is_true(yaml_reader.setting(text_of(configuration), "serverTLSBootstrap"))


def read_serving(runner: Runner, root: Path) -> KubeletServing:
    """Read what is known of it."""
    manifest = root / API_SERVER_MANIFEST
    installed = (root / "etc/systemd/system" / APPROVER).exists()
    shown = unit_properties(runner(["systemctl", "show", "--property=Id,ActiveState", APPROVER]).stdout) if installed else []
    return KubeletServing(
        requested=requests_certificate(root),
        required=flag(text_of(manifest), REQUIRES) is not None,
        approver="".join(unit["ActiveState"] for unit in shown),
    )


def keep_serving(root: Path) -> None:
    """Let a kubelet that is about to request its first certificate serve with its own until then: without any, it refuses all connections."""
    if requests_certificate(root) and not (root / SIGNED_BY_CLUSTER).exists():
        for suffix in (".crt", ".key"):
            own, link = (root / SELF_SIGNED).with_suffix(suffix), (root / UNTIL_SIGNED).with_suffix(suffix)
            if own.exists() and not link.is_symlink():
                link.symlink_to(own.name)


def wait_signed(timeout: float, root: Path, sleep: Callable[[float], None] = time.sleep) -> None:
    """Wait until a kubelet that still serves with its own certificate has one of the cluster; raise NotUp when it gets none."""
    for _attempt in attempts(Deadline(timeout), PAUSE, sleep):
        if not requests_certificate(root) or not (root / UNTIL_SIGNED).is_symlink() or (root / SIGNED_BY_CLUSTER).exists():
            return
    raise NotUp(
        f"the kubelet runs, and the cluster has issued it no serving certificate within {timeout:g} seconds: `kubectl get csr` shows its request, "
        f"and `journalctl -u {APPROVER}` on a control plane why it was not approved"
    )
