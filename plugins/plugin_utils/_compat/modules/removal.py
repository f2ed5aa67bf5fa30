# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.removal had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import remove_command
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import removal_closing as closing
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.leaving import PlannedLeaving, dead_members, is_in_service, known_members
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.removal import Rest, changes_endpoint, in_order, planned, rests
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.remove_node.summary import CLEAN_LATER, note, summary

__all__ = [
    "CLEAN_LATER",
    "PlannedLeaving",
    "Rest",
    "changes_endpoint",
    "closing",
    "dead_members",
    "in_order",
    "is_in_service",
    "known_members",
    "note",
    "planned",
    "remove_command",
    "rests",
    "summary",
]
