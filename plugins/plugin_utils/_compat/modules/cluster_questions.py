# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.cluster_questions had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import questions
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._plan.cluster_questions import NAMES

__all__ = [
    "NAMES",
    "questions",
]
