# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of a control plane, from the comparison of its files."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ansible_collections.quorum.kubeadm.plugins.module_utils._state import emulation
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import MANIFESTS


def control_plane_version(answer: Mapping[str, Any]) -> str | None:
    """The version of the API server in its manifest, which is kubeadm's unless the manifest differs."""
    manifest = next((file["there"] for file in answer["files"] if file["path"] == f"/{MANIFESTS}/kube-apiserver.yaml"), None)
    tag = re.search(r"^\s+image: \S+:v(\d+\.\d+\.\d+)\S*$", emulation.reverted(manifest or ""), re.MULTILINE)
    return tag.group(1) if tag else answer.get("kubeadm")
