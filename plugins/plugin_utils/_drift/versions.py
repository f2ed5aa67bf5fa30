# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of a control plane, from the comparison of its files."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import MANIFESTS
from ansible_collections.quorum.kubeadm.plugins.module_utils._upgrade import emulation
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._upgrade.upgrade import differs


def control_plane_version(answer: Mapping[str, Any]) -> str | None:
    """The version of the API server in its manifest, which is kubeadm's unless the manifest differs."""
    manifest = next((file["there"] for file in answer["files"] if file["path"] == f"/{MANIFESTS}/kube-apiserver.yaml"), None)
    tag = re.search(r"^\s+image: \S+:v(\d+\.\d+\.\d+)\S*$", emulation.reverted(manifest or ""), re.MULTILINE)
    return tag.group(1) if tag else answer.get("kubeadm")


def other_program(wanted: str, running: str | None, installed: str | None, kubeadm: str | None, is_restored: bool) -> tuple[str, str] | None:
    """The kubelet, or else kubeadm, with its version if that is not the wanted one. Such a node's files cannot be compared."""
    # A restore has replaced the kubelet's program since it was read.
    programs = (("kubelet", running), ("kubelet", None if running and is_restored else installed), ("kubeadm", kubeadm))
    return next(((name, version) for name, version in programs if version and differs(version, wanted)), None)
