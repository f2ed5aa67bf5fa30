# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.member_checks had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._checks.visits.member_checks import check_clocks, check_disks, check_writable, warn_of_disks
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import WRITES
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.renew_certificates.checks import BACKDATED

__all__ = [
    "BACKDATED",
    "WRITES",
    "check_clocks",
    "check_disks",
    "check_writable",
    "warn_of_disks",
]
