# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.removal_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.cluster.membership_checks import check_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.checks import (
    check_endpoint_without,
    check_last_control_plane,
    check_quorum,
    check_removed_hosts,
    check_removed_names,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reset.checks import check_reset

__all__ = [
    "check_endpoint_without",
    "check_last_control_plane",
    "check_members",
    "check_quorum",
    "check_removed_hosts",
    "check_removed_names",
    "check_reset",
]
