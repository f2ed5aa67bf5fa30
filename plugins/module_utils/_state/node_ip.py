# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read the address with which a node joined its cluster from the node's own files, which works while no API server answers."""

from __future__ import annotations

import re
from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_of
from ansible_collections.quorum.kubeadm.plugins.module_utils._state.node_state import API_SERVER_MANIFEST, KUBELET_FILES, flag


def read_node_ip(root: Path) -> str | None:
    """Return the kubelet's first --node-ip, else the API server's --advertise-address, else None."""
    found = re.search(r"--node-ip=([0-9A-Fa-f.:]+)[\s,\"']", text_of(root / KUBELET_FILES["kubeadm-flags.env"]))
    return found.group(1) if found else flag(text_of(root / API_SERVER_MANIFEST), "advertise-address")
