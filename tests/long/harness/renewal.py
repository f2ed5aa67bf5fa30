# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving the renewal timer work, and reading its log."""

from __future__ import annotations

import json
from datetime import datetime, timedelta, timezone

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization


def journal(node, since):
    return node.run("journalctl", "--quiet", "--identifier=quorum-renewal", f"--since=@{since:.0f}")


def issue(node, seconds, name="all"):
    """With kubeadm itself: the collection installs no certificate that has expired meanwhile."""
    version = node.run("kubeadm", "version", "--output=short").strip()
    given = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "kubernetesVersion": version, "certificateValidityPeriod": f"{seconds}s"}
    node.run("kubeadm", "certs", "renew", name, "--config=/dev/stdin", stdin=json.dumps(given))


def age(node, days_left):
    """Sign one of a control plane's certificates again, as if it had been issued almost a year ago."""
    path, end = "/etc/kubernetes/pki/front-proxy-client.crt", datetime.now(timezone.utc) + timedelta(days=days_left)
    old = x509.load_pem_x509_certificate(node.read(path).encode())
    key = serialization.load_pem_private_key(node.read("/etc/kubernetes/pki/front-proxy-ca.key").encode(), None)
    aged = x509.CertificateBuilder(old.issuer, old.subject, old.public_key(), old.serial_number, end - timedelta(days=365), end, list(old.extensions))
    node.write(path, aged.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode())
