# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose the target of a drill's round, record the round, and report all rounds."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._drill import alerts_action, record_action, report_action, scene_action


class ActionModule(StepAction):
    STEPS = {
        "scene": scene_action.ActionModule,
        "alerts": alerts_action.ActionModule,
        "record": record_action.ActionModule,
        "report": report_action.ActionModule,
    }
