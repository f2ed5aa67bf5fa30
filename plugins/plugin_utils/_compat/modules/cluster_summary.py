# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_summary had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._base.phrases import aligned
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_summary import PLAYBOOK, summary, verify_command

__all__ = [
    "PLAYBOOK",
    "aligned",
    "summary",
    "verify_command",
]
