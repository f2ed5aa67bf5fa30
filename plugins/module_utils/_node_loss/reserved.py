# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reservations of a node's kubelet."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.quorum.kubeadm.plugins.module_utils._base import yaml_reader
from ansible_collections.quorum.kubeadm.plugins.module_utils._base.text_files import text_if_readable
from ansible_collections.quorum.kubeadm.plugins.module_utils._node.node_state import KUBELET_FILES

RESERVED = ("systemReserved", "kubeReserved")


def read_reserved(root: Path) -> dict[str, dict[str, str]]:
    """Return what the configuration of this node's kubelet keeps from pods."""
    reserved: dict[str, dict[str, str]] = {}
    for entry in yaml_reader.scalars(text_if_readable(root / KUBELET_FILES["config.yaml"])):
        if len(entry.path) == 2 and entry.path[0] in RESERVED:
            reserved.setdefault(entry.path[0], {})[entry.name] = entry.value
    return reserved
