# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.snapshot_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.restore.checks import check_restoration
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot.checks import check_archiving

__all__ = [
    "check_archiving",
    "check_restoration",
]
