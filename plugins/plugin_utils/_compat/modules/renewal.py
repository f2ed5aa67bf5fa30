# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.renewal had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.cluster.expired_nodes import expired
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.plan import todo

__all__ = [
    "expired",
    "todo",
]
