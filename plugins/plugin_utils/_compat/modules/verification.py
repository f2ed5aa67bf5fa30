# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.verification had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.certificates import APPROVER_TELLS, EXPIRED, RENEW, ROTATE, UNREADABLE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.endpoint import SETTLED
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.etcd import ALARMS, NEARLY_FULL
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.evidence import BELOW, NOT_CHECKED, ByHost, Check, Evidence
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.nodes import CONTROL_PLANE_LISTENERS, CONTROL_PLANE_TAINT
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.verify.verification import lines, verify

ADVICE = {RENEW: False, ROTATE: True}

__all__ = [
    "ADVICE",
    "ALARMS",
    "APPROVER_TELLS",
    "BELOW",
    "CONTROL_PLANE_LISTENERS",
    "CONTROL_PLANE_TAINT",
    "EXPIRED",
    "NEARLY_FULL",
    "NOT_CHECKED",
    "SETTLED",
    "UNREADABLE",
    "ByHost",
    "Check",
    "Evidence",
    "lines",
    "verify",
]
