# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Write an inventory, a bundle or an archive on the controller."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.adopt import adoption_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.bundle import making_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.snapshot import snapshot_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.support_archive import support_action


class ActionModule(StepAction):
    STEPS = {
        "inventory": adoption_action.ActionModule,
        "bundle": making_action.ActionModule,
        "snapshot": snapshot_action.ActionModule,
        "support_archive": support_action.ActionModule,
    }
