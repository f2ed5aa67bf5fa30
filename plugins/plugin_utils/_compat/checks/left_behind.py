# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.left_behind had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.left_behind import (
    LeftBehind,
    check_last_proxy,
    check_quorum,
    limit_without,
    planned,
)
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import INDEPENDENT, REPEATED_WORDS
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.checks import KUBELET_SKEW, check_skew

__all__ = [
    "INDEPENDENT",
    "KUBELET_SKEW",
    "REPEATED_WORDS",
    "LeftBehind",
    "check_last_proxy",
    "check_quorum",
    "check_skew",
    "limit_without",
    "planned",
]
