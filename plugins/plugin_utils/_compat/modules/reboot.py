# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that plugin_utils.reboot had before it was split."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._compat.modules.before_hooks import check_controller
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._model.hosts import ROOT_PID_NAMESPACE
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.reboot.plan import todo

__all__ = [
    "ROOT_PID_NAMESPACE",
    "check_controller",
    "todo",
]
