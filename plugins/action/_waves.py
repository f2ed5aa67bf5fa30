# Copyright: Quorum contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Order the visits of a rolling procedure, choose its waves, and wait for its gates."""

from __future__ import annotations

from ansible_collections.quorum.kubeadm.plugins.plugin_utils._ansible.step_action import StepAction
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance import visits_action, wave_action
from ansible_collections.quorum.kubeadm.plugins.plugin_utils._maintenance.gates import gates_action


class ActionModule(StepAction):
    STEPS = {
        "order": visits_action.ActionModule,
        "next": wave_action.ActionModule,
        "gates": gates_action.ActionModule,
    }
