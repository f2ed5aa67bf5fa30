# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.unsupported_clusters had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.unsupported_clusters import check_etcd, check_runtime
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import BY_HAND

__all__ = [
    "BY_HAND",
    "check_etcd",
    "check_runtime",
]
