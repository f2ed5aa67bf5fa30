# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.upgrade_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import check_etcd_tag
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.upgrade.checks import (
    OLDEST_CALICO,
    REMOVED_SETTINGS,
    check_upgrade_apis,
    check_upgrade_budgets,
    check_upgrade_calico,
    check_upgrade_etcd,
    check_upgrade_gates,
    check_upgrade_health,
    check_upgrade_hosts,
    check_upgrade_path,
    check_upgrade_room,
    check_upgrade_settings,
)

__all__ = [
    "OLDEST_CALICO",
    "REMOVED_SETTINGS",
    "check_etcd_tag",
    "check_upgrade_apis",
    "check_upgrade_budgets",
    "check_upgrade_calico",
    "check_upgrade_etcd",
    "check_upgrade_gates",
    "check_upgrade_health",
    "check_upgrade_hosts",
    "check_upgrade_path",
    "check_upgrade_room",
    "check_upgrade_settings",
]
