# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving the renewal timer work, and reading its log."""

from __future__ import annotations

import json


def journal(node, since):
    return node.run("journalctl", "--quiet", "--identifier=quorum-renewal", f"--since=@{since:.0f}")


def issue(node, seconds):
    version = node.run("kubeadm", "version", "--output=short").strip()
    given = {"apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "kubernetesVersion": version, "certificateValidityPeriod": f"{seconds}s"}
    node.run("kubeadm", "certs", "renew", "all", "--config=/dev/stdin", stdin=json.dumps(given))
