# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the next remedy of a repair, and do the controller's part of it."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._procedures.repair import archive_action, diagnosis_action, power_off_action


class ActionModule(StepAction):
    STEPS = {
        "diagnose": diagnosis_action.ActionModule,
        "archive": archive_action.ActionModule,
        "power_off": power_off_action.ActionModule,
    }
